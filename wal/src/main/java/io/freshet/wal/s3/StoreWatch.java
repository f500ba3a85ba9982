// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the marks of a WAL's own stores once a second, to learn which stores are unavailable and which have lost their contents.
 *
 * <p>Copies in a store that has lost its mark stop counting. The store is admitted again, under a new mark, when all slots that were
 * acknowledged with its help have been trimmed and both the quorum and the cluster's object store have the new mark. A store that was
 * unavailable when the WAL was opened is admitted in the same way.
 *
 * <p>An express WAL that has no untrimmed slots during an outage withdraws the unavailable stores: their copies stop counting, and then
 * their marks are removed from the placement. With fewer than two marks, the WAL is taken over without its stores. It acknowledges
 * nothing until a second store is admitted, which the quorum rejects once the owner is fenced. An S3 WAL that has never had a slot
 * withdraws its only store in the same way.
 *
 * <p>A replica has a new mark after each restart. It is also withdrawn alone, as soon as the slots that it confirmed are trimmed, so that a
 * takeover does not wait for it and another voter can take its place. A replica that shares its rack with another one is replaced in the
 * same way when a voter in a different rack is available.
 *
 * <p>Used by the lane only; {@link #statuses()} and {@link #outage()} may be called by any thread.
 */
final class StoreWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final long PERIOD_MS = 1_000;
    private static final long RESPONSE_TIMEOUT_MS = 1_500;

    /** Admitting a store takes longer than resuming its puts, so stores stay admitted through a shorter outage. */
    private static final int OUTAGE_TICKS_BEFORE_WITHDRAWAL = 3;

    private static final int TICKS_PER_RACK_CHECK = 5;

    private static final String MISPLACED =
            "it shares its rack with another store, and is replaced after the next upload";

    private static final String EMPTIED = "it has lost its contents, and is used again after the next upload";

    private static final String RESTARTED = "it has restarted, and is used again after the next upload";

    private final SlotLane.Parts parts;
    private final WalStores stores;
    private final SlotLane lane;
    private final WalKey wal;
    private final List<Watched> watched = new ArrayList<>();
    private WalPlacement placement;
    private int notedVersion;
    private boolean isNoting;
    private boolean isProbing;
    private int outageTicks;
    private long ticks;
    private Scheduler.@Nullable Cancellable timer;
    private volatile List<StoreStatus> statuses = List.of();
    private volatile boolean isAnyEmptied;
    private volatile boolean isUsed;
    private volatile int saturatedStores;

    private static final class Watched {
        private final int index;
        private final SlotTarget target;
        private boolean isRequestInFlight;
        private long requestedAtNs;
        private long admitFromSlot;
        private long confirmedAtTick;
        private boolean isSaturated;
        private @Nullable String problem;

        Watched(int index, SlotTarget target) {
            this.index = index;
            this.target = target;
            this.problem = target.isAdmitted() ? null : "it has not responded since the WAL was opened";
        }
    }

    StoreWatch(SlotLane.Parts parts, WalStores stores, WalPlacement placement, SlotLane lane) {
        this.parts = parts;
        this.stores = stores;
        this.placement = placement;
        this.notedVersion = placement.version();
        this.lane = lane;
        this.wal = new WalKey(parts.config().brokerId(), parts.config().brokerEpoch());
        parts.slots().targets().all().forEach(target -> watched.add(new Watched(watched.size(), target)));
    }

    void start() {
        publish();
        timer = parts.slots().retries().after(PERIOD_MS, this::tick);
    }

    /** The executor may end after the lane, so no timer must remain. */
    void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private boolean isStopped() {
        return lane.hasEnded() || lane.failure() != null;
    }

    private void tick() {
        if (isStopped()) {
            return;
        }
        long nowNs = parts.services().clock().nanoTime();
        for (Watched store : watched) {
            // A request to a replica waits behind the puts.
            if (placement.isReplicated() && store.target.confirmedEnd() > store.confirmedAtTick) {
                store.confirmedAtTick = store.target.confirmedEnd();
                store.requestedAtNs = nowNs;
            }
            if (!store.isRequestInFlight) {
                store.isRequestInFlight = true;
                store.requestedAtNs = nowNs;
                query(store)
                        .whenComplete((done, error) -> parts.slots().tasks().execute(() -> onResponse(store, error)));
            } else if (TimeUnit.NANOSECONDS.toMillis(nowNs - store.requestedAtNs) > RESPONSE_TIMEOUT_MS
                    && store.target.isAdmitted()) {
                store.problem = "it does not respond";
            }
        }
        start();
        outageTicks = blocksFailover() ? outageTicks + 1 : 0;
        if (!isProbing && isWithdrawalDue()) {
            withdrawIfMainResponds();
        }
        if (++ticks % TICKS_PER_RACK_CHECK == 0 && mayMoveReplica()) {
            spreadOverRacks();
        }
    }

    /** The other two stores must acknowledge every slot during a move. */
    private boolean mayMoveReplica() {
        return placement.isReplicated()
                && !isStopped()
                && stores.replicas().nodes().nodes().size() > watched.size()
                && watched.stream().allMatch(store -> store.target.isAdmitted() && problem(store) == null);
    }

    /** Voters and racks change after the first choice, and the loss of a rack with two stores would prevent a takeover. */
    private void spreadOverRacks() {
        WalPlacement checked = placement;
        replicaChoice().misplaced(checked).thenAccept(position -> {
            if (position.isPresent() && placement.equals(checked) && mayMoveReplica()) {
                revoke(watched.get(position.getAsInt()), MISPLACED);
                publish();
            }
        });
    }

    private ReplicaChoice replicaChoice() {
        return new ReplicaChoice(
                wal.brokerId(), stores.replicas(), parts.slots().retries());
    }

    /** An S3 WAL that is in use keeps its store, because it must resume without the quorum. */
    private boolean blocksFailover() {
        if (placement.isReplicated()) {
            return isDegraded();
        }
        return watched.size() > 1 ? outage().isPresent() : lane.nextSlot() == 0 && availableStores() == 0;
    }

    private boolean isWithdrawalDue() {
        return outageTicks >= OUTAGE_TICKS_BEFORE_WITHDRAWAL
                && !isNoting
                && (notedVersion < placement.version()
                        || (placement.isWritable() && watched.stream().anyMatch(this::mayWithdraw)));
    }

    private boolean mayWithdraw(Watched store) {
        return problem(store) != null
                && placement.stores().get(store.index).isMarked()
                && parts.trimmer().startLsn() >= neededUntil(store);
    }

    /** The end of the acknowledged slots that may depend on this store. */
    private long neededUntil(Watched store) {
        return placement.isReplicated() ? Math.min(lane.endLsn(), store.target.confirmedEnd()) : lane.endLsn();
    }

    /** Admitting a store needs the cluster's object store, so a withdrawal during its outage would stop writes until it ends. */
    private void withdrawIfMainResponds() {
        isProbing = true;
        RetryLoop.start(() -> stores.main().stat(ObjectKeys.walPlacementKey(wal.brokerId(), wal.brokerEpoch())))
                .whenComplete((stat, error) -> parts.slots().tasks().execute(() -> {
                    isProbing = false;
                    if (error == null && !isStopped() && blocksFailover() && isWithdrawalDue()) {
                        withdrawUnavailable();
                    }
                }));
    }

    private void withdrawUnavailable() {
        for (Watched store : watched) {
            if (mayWithdraw(store)) {
                store.target.revoke();
                store.problem = problem(store);
                placement = placement.withMark(store.index, "");
            }
        }
        if (notedVersion < placement.version()) {
            note().thenRun(() -> LOG.info(
                    "Withdrew the unavailable stores of {}, whose records are all uploaded; a failover does not need them",
                    wal));
        }
    }

    private CompletableFuture<Void> query(Watched store) {
        SerialTasks tasks = parts.slots().tasks();
        if (store.target.isAdmitted()) {
            return readMark(store).thenAcceptAsync(mark -> compare(store, mark), tasks);
        }
        if (parts.trimmer().startLsn() < store.admitFromSlot) {
            return CompletableFuture.completedFuture(null);
        }
        if (placement.isReplicated()) {
            return replicaChoice().replacement(placement, store.index).thenCompose(chosen -> admit(store, chosen));
        }
        String uri = placement.stores().get(store.index).uri();
        return StoreMarks.claim(
                        store.target.store(),
                        uri,
                        stores.owner(),
                        parts.services().randomness())
                .thenComposeAsync(mark -> admit(store, new WalStore(uri, mark)), tasks);
    }

    private CompletableFuture<Optional<String>> readMark(Watched store) {
        if (!placement.isReplicated()) {
            return StoreMarks.read(store.target.store());
        }
        return stores.replicas()
                .call(placement.stores().get(store.index).nodeId(), Replica::status)
                .thenApplyAsync(
                        status -> {
                            store.isSaturated = status.isSaturated();
                            return Optional.of(status.mark());
                        },
                        parts.slots().tasks());
    }

    private void onResponse(Watched store, @Nullable Throwable error) {
        store.isRequestInFlight = false;
        if (error != null) {
            store.problem = FreshetException.of(error).getMessage();
        }
        if (!isStopped()) {
            publish();
        }
    }

    private void compare(Watched store, Optional<String> mark) {
        if (!store.target.isAdmitted()) {
            return; // withdrawn while its mark was read
        }
        if (mark.equals(Optional.of(placement.stores().get(store.index).mark()))) {
            store.problem = null;
            if (lane.slotsInFlight() == 0 && lane.endLsn() == parts.trimmer().startLsn()) {
                store.target.putEnded(null); // no slot lacks a copy, and no put is coming that would show the recovery
            }
            return;
        }
        revoke(store, placement.isReplicated() ? RESTARTED : EMPTIED);
    }

    private void revoke(Watched store, String problem) {
        store.target.revoke();
        store.admitFromSlot = neededUntil(store);
        store.problem = problem;
        lane.resumeSlots();
    }

    /** One store at a time, so that the placement in the object store is written in the order of its versions. */
    private CompletableFuture<Void> admit(Watched store, WalStore chosen) {
        if (isNoting || isStopped()) {
            return CompletableFuture.completedFuture(null);
        }
        for (Watched other : watched) {
            WalStore placed = placement.stores().get(other.index);
            if (other.index != store.index && chosen.isReplica() && placed.uri().equals(chosen.uri())) {
                return CompletableFuture.completedFuture(null); // chosen for two positions at once
            }
            if (other.index != store.index && placed.mark().equals(chosen.mark())) {
                throw StoreMarks.unusable(
                        store.target.store(),
                        "it is the same store as " + other.target.store().describe());
            }
        }
        placement = placement.with(store.index, chosen);
        return note().thenRun(() -> {
            if (chosen.isReplica()) {
                store.target.moveTo(stores.replicas().slots(wal.brokerId(), wal.brokerEpoch(), chosen));
            }
            store.target.admit();
            store.target.putEnded(null);
            store.problem = null;
            outageTicks = 0;
            lane.resumeSlots();
        });
    }

    /** Records the placement in the quorum, and then in the cluster's object store. Completes within a task. */
    private CompletableFuture<Void> note() {
        isNoting = true;
        WalPlacement next = placement;
        return RetryLoop.start(() -> parts.registry().place(wal.brokerId(), wal.brokerEpoch(), next))
                .thenCompose(noted -> WalNotes.writePlacement(stores.main(), wal.brokerId(), wal.brokerEpoch(), next))
                .whenCompleteAsync(
                        (done, error) -> {
                            isNoting = false;
                            if (error == null) {
                                notedVersion = next.version();
                            }
                        },
                        parts.slots().tasks());
    }

    private void publish() {
        List<StoreStatus> before = statuses;
        isUsed = lane.nextSlot() > 0;
        saturatedStores = (int) watched.stream()
                .filter(store -> store.isSaturated && store.target.isAdmitted())
                .count();
        isAnyEmptied = watched.stream().anyMatch(store -> !store.target.isAdmitted());
        statuses = watched.stream()
                .map(store ->
                        new StoreStatus(placement.stores().get(store.index).uri(), problem(store)))
                .toList();
        for (int i = 0; i < watched.size(); i++) {
            StoreStatus now = statuses.get(i);
            boolean wasAvailable = before.isEmpty() || before.get(i).isAvailable();
            if (wasAvailable && !now.isAvailable()) {
                LOG.warn("Store {} of {} is unavailable: {}", now.uri(), wal, now.problem());
            } else if (!wasAvailable && now.isAvailable()) {
                LOG.info("Store {} of {} is available again", now.uri(), wal);
            }
        }
    }

    private static @Nullable String problem(Watched store) {
        if (store.problem != null) {
            return store.problem;
        }
        FreshetException putFailure = store.target.putFailure();
        if (putFailure != null) {
            return putFailure.getMessage();
        }
        return store.target.isBacklogged() ? "it is too slow to receive every slot" : null;
    }

    List<StoreStatus> statuses() {
        return statuses;
    }

    int saturatedStores() {
        return saturatedStores;
    }

    int availableStores() {
        return (int) statuses.stream().filter(StoreStatus::isAvailable).count();
    }

    /** Whether acknowledged slots may have fewer copies than usual. */
    boolean isDegraded() {
        return watched.size() == 1 ? isAnyEmptied : availableStores() < watched.size();
    }

    /** Why no slot can be acknowledged, if too few stores are available. For a single store, only its puts show that it is down. */
    Optional<FreshetException> outage() {
        if (watched.size() == 1) {
            StoreStatus store = statuses.get(0);
            return isUsed && isAnyEmptied && !store.isAvailable()
                    ? Optional.of(new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "The WAL store " + store.uri() + " is unavailable: " + store.problem()))
                    : Optional.empty();
        }
        List<String> problems = statuses.stream()
                .filter(status -> !status.isAvailable())
                .map(status -> status.uri() + " (" + status.problem() + ")")
                .toList();
        if (WalPlacement.EXPRESS_STORES - problems.size() >= WalPlacement.EXPRESS_QUORUM) {
            return Optional.empty();
        }
        return Optional.of(new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The WAL needs two of its three stores, but these are unavailable: " + String.join("; ", problems)
                        + ". Writes to it wait until a second store is available"));
    }
}
