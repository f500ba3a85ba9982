// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.SlotTargets;
import io.freshet.wal.slot.StoreWatch;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replicated WAL on three working replicas, and selects its spare.
 *
 * <p>A replica has a new mark after each restart. An unavailable one is withdrawn as soon as the slots that it confirmed are trimmed, so
 * that a takeover does not wait for it and another node can take its place.
 *
 * <p>A working replica <i>retires</i> if its node is leaving, or if the plan has a better one. It becomes the spare, so it still covers
 * the failure of another replica, and it is released after the next upload. One replica retires at a time.
 */
final class ReplicaWatch extends StoreWatch {
    static final String LEAVING = "its node is shutting down";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaWatch.class);

    /** Nodes start and restart in quick succession, and each of them changes the plan. */
    private static final int STABLE_TICKS_BEFORE_MOVE = 5;

    private static final int TICKS_UNTIL_OVERDUE = (int) (ReplicatedProtocol.UPLOAD_AGE_MS / PERIOD_MS) + 5;
    private static final long READERS_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long RELEASE_POLL_MS = 50;

    private final Replicas replicas;
    private final ReplicaChoice choice;
    private final ThirdCopy thirdCopy;
    private final PlacementNote note;

    /** The last response of each position's replica. */
    private final Map<Integer, Replica.Status> statuses = new HashMap<>();

    private final long[] confirmedAtTick = new long[WalPlacement.EXPRESS_STORES];

    /** The end of the WAL at each of the last ticks. */
    private final ArrayDeque<Long> recentEnds = new ArrayDeque<>();

    private final Map<String, Long> readersSeenAtNs = new HashMap<>();
    private List<Integer> plan = List.of();
    private int stableTicks;
    private boolean isChoosing;
    private Scheduler.@Nullable Cancellable releaseTimer;
    private volatile @Nullable Watched retiring;
    private volatile int saturatedStores;

    ReplicaWatch(SlotLane.Parts parts, Replicas replicas, ObjectStore main, WalPlacement placement, SlotLane lane) {
        super(parts, main, placement, lane);
        this.replicas = replicas;
        this.choice = new ReplicaChoice(wal.brokerId(), replicas, parts.slots().retries());
        SlotTargets targets = parts.slots().targets();
        this.thirdCopy = new ThirdCopy(
                targets.all(), parts.services().clock(), parts.slots().retries());
        targets.use(thirdCopy);
        choice.refresh();
        this.note = new PlacementNote(main, wal, placement, parts.slots().tasks());
        note.write();
    }

    @Override
    protected CompletableFuture<Void> noteInMain(WalPlacement recorded) {
        note.update(recorded);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<?> probeMain() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<Optional<String>> readMark(Watched store) {
        int nodeId = placed(store).nodeId();
        return replicas.call(nodeId, Replica::status)
                .thenApplyAsync(
                        status -> {
                            if (placed(store).nodeId() == nodeId) {
                                statuses.put(store.index, status);
                            }
                            choice.learn(nodeId, status);
                            return Optional.of(status.mark());
                        },
                        parts.slots().tasks());
    }

    @Override
    protected String changedMarkProblem() {
        return "it has restarted, and is used again after the next upload";
    }

    /** On a node of version 0.5, a request for the status waits behind the puts. */
    @Override
    protected boolean hasProgressed(Watched store) {
        long before = confirmedAtTick[store.index];
        confirmedAtTick[store.index] = store.target.confirmedEnd();
        return store.target.confirmedEnd() > before;
    }

    @Override
    protected long neededUntil(Watched store) {
        return Math.min(lane.endLsn(), store.target.confirmedEnd());
    }

    @Override
    protected boolean blocksFailover() {
        return isDegraded();
    }

    /** A choice is valid only for the placement that it saw, or two positions could take the same node or rack. */
    @Override
    protected CompletableFuture<Void> fill(Watched store) {
        WalPlacement seen = placement();
        return choice.replacement(seen, store.index)
                .thenCompose(chosen -> seen.equals(placement())
                        ? admit(store, chosen, adopt(store, chosen))
                        : CompletableFuture.completedFuture(null));
    }

    private ReplicaSlots adopt(Watched store, WalStore chosen) {
        statuses.remove(store.index);
        thirdCopy.forget(store.index);
        return replicas.slots(wal.brokerId(), wal.brokerEpoch(), chosen);
    }

    @Override
    protected void onTick() {
        note.write();
        recentEnds.add(lane.endLsn());
        if (recentEnds.size() > TICKS_UNTIL_OVERDUE) {
            recentEnds.remove();
        }
        choice.refresh();
        stableTicks = choice.planned().equals(plan) ? stableTicks + 1 : 0;
        plan = choice.planned();
        if (stableTicks > 0 && stableTicks % STABLE_TICKS_BEFORE_MOVE == 0) {
            followPlan();
        }
    }

    private void followPlan() {
        if (isChoosing || retiring != null || !isHealthy()) {
            return;
        }
        isChoosing = true;
        WalPlacement seen = placement();
        choice.misplaced(seen).thenAccept(position -> {
            isChoosing = false;
            if (position.isPresent() && seen.equals(placement()) && retiring == null) {
                retiring = watched.get(position.getAsInt());
                onChange();
            }
        });
    }

    /** Whether two copies of the next slots are enough, and an upload can be expected. */
    private boolean isHealthy() {
        boolean isOverdue =
                recentEnds.size() == TICKS_UNTIL_OVERDUE && parts.trimmer().startLsn() < recentEnds.element();
        return !isOverdue && !isStopped() && watched.stream().allMatch(Watched::isWorking);
    }

    @Override
    protected void onChange() {
        saturatedStores = (int) watched.stream()
                .filter(store -> reports(store, Replica.Status::isSaturated))
                .count();
        if (!isHealthy()) {
            retiring = null;
            thirdCopy.always();
            return;
        }
        if (retiring == null) {
            retiring = watched.stream().filter(this::isLeaving).findFirst().orElse(null);
        }
        Watched released = retiring;
        if (released != null) {
            thirdCopy.onDemand(released.target, true);
            awaitTrim();
        } else {
            spare().ifPresentOrElse(store -> thirdCopy.onDemand(store.target, false), thirdCopy::always);
        }
    }

    private boolean reports(Watched store, Predicate<Replica.Status> condition) {
        Replica.Status status = statuses.get(store.index);
        return store.target.isAdmitted() && status != null && condition.test(status);
    }

    private boolean isLeaving(Watched store) {
        return reports(store, Replica.Status::isLeaving);
    }

    /** With three racks, any two replicas are in different ones. The copy in the owner's rack is free, and readers need one in theirs. */
    private Optional<Watched> spare() {
        long racks = watched.stream()
                .map(this::rack)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .count();
        if (racks < watched.size() || replicas.sendsThreeCopies()) {
            return Optional.empty();
        }
        long nowNs = parts.services().clock().nanoTime();
        readersSeenAtNs.values().removeIf(seenAtNs -> nowNs - seenAtNs > READERS_NS);
        return watched.stream()
                .filter(store -> !rack(store).equals(choice.ownRack()) && !readersSeenAtNs.containsKey(rack(store)))
                .max(Comparator.comparingInt(store -> choice.rank(placed(store).nodeId())));
    }

    private String rack(Watched store) {
        return choice.rack(placed(store).nodeId());
    }

    private void awaitTrim() {
        if (releaseTimer == null) {
            releaseTimer = parts.slots().retries().after(RELEASE_POLL_MS, () -> {
                releaseTimer = null;
                Watched store = retiring;
                if (store != null && !isChoosing && isUnneeded(store)) {
                    chooseSuccessor(store);
                } else {
                    onChange();
                }
            });
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void chooseSuccessor(Watched store) {
        isChoosing = true;
        WalPlacement seen = placement();
        choice.replacement(seen, store.index).whenComplete((chosen, error) -> {
            isChoosing = false;
            if (retiring == store && seen.equals(placement()) && isHealthy() && mayRelease(store)) {
                retiring = null;
                release(store, error == null ? chosen : null);
            }
            onChange();
        });
    }

    private void release(Watched store, @Nullable WalStore successor) {
        WalStore present = placed(store);
        if (successor != null && successor.nodeId() != present.nodeId()) {
            LOG.info(
                    "Moving a replica of {} from node {} to node {}",
                    parts.name(),
                    present.nodeId(),
                    successor.nodeId());
            replace(store, successor, adopt(store, successor));
            if (stableTicks >= STABLE_TICKS_BEFORE_MOVE) {
                stableTicks = STABLE_TICKS_BEFORE_MOVE - 1; // the next position follows at the next tick
            }
        } else if (isLeaving(store)) {
            withdraw(store, LEAVING);
        }
    }

    @Override
    public void expectReaders(String rack) {
        parts.slots().tasks().execute(() -> {
            if (readersSeenAtNs.put(rack, parts.services().clock().nanoTime()) == null) {
                onChange();
            }
        });
    }

    @Override
    public boolean awaitsTrim() {
        Watched store = retiring;
        return store != null && parts.trimmer().startLsn() < store.target.confirmedEnd();
    }

    @Override
    public int saturatedStores() {
        return saturatedStores;
    }

    @Override
    public void stop() {
        super.stop();
        thirdCopy.cancelTimer();
        if (releaseTimer != null) {
            releaseTimer.cancel();
        }
    }
}
