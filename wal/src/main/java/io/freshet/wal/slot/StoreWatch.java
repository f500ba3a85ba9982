// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the marks of a WAL's own stores once a second, to learn which stores are unavailable and which have lost their contents, and
 * changes the placement accordingly.
 *
 * <p>Copies in a store that has lost its mark stop counting. Its position is filled again, under a new mark, when all slots that were
 * acknowledged with its help have been trimmed and the new mark is recorded. A position whose
 * store was unavailable when the WAL was opened is filled in the same way.
 *
 * <p>An unavailable store that holds no needed slots can be withdrawn: its copies stop counting, and then its mark is removed from the
 * placement. With fewer than two marks, the WAL is taken over without its stores. It acknowledges nothing until a second store is
 * admitted, which the quorum rejects once the owner is fenced.
 *
 * <p>Used by the lane only, except for the methods that report the state.
 */
public abstract class StoreWatch {
    protected static final long PERIOD_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final long RESPONSE_TIMEOUT_MS = 1_500;

    /** Admitting a store takes longer than resuming its puts, so stores stay admitted through a shorter outage. */
    private static final int OUTAGE_TICKS_BEFORE_WITHDRAWAL = 3;

    protected final SlotLane.Parts parts;
    protected final SlotLane lane;
    protected final WalKey wal;
    protected final List<Watched> watched = new ArrayList<>();
    private final ObjectStore main;
    private WalPlacement placement;
    private int notedVersion;
    private boolean isNoting;
    private boolean isProbing;
    private int outageTicks;
    private Scheduler.@Nullable Cancellable timer;
    private volatile List<StoreStatus> statuses = List.of();
    private volatile boolean isAnyEmptied;
    private volatile boolean isUsed;

    /** One position of the placement. */
    protected static final class Watched {
        public final int index;
        public final SlotTarget target;
        private boolean isRequestInFlight;
        private CompletableFuture<Void> markCheck = CompletableFuture.completedFuture(null);
        private long requestedAtNs;
        private long admitFromSlot;
        private @Nullable String problem;

        Watched(int index, SlotTarget target) {
            this.index = index;
            this.target = target;
            this.problem = target.isAdmitted() ? null : "it has not responded since the WAL was opened";
        }

        public boolean isWorking() {
            return target.isAdmitted() && problem(this) == null;
        }
    }

    protected StoreWatch(SlotLane.Parts parts, ObjectStore main, WalPlacement placement, SlotLane lane) {
        this.parts = parts;
        this.main = main;
        this.placement = placement;
        this.notedVersion = placement.version();
        this.lane = lane;
        this.wal = new WalKey(parts.config().brokerId(), parts.config().brokerEpoch());
        parts.slots().targets().all().forEach(target -> watched.add(new Watched(watched.size(), target)));
    }

    protected abstract CompletableFuture<Optional<String>> readMark(Watched store);

    protected abstract String changedMarkProblem();

    /** The end of the acknowledged slots that may depend on this store. */
    protected abstract long neededUntil(Watched store);

    /** Whether a takeover would have to wait for the unavailable stores, so that they should be withdrawn. */
    protected abstract boolean blocksFailover();

    /** Finds a store for a position that holds no needed slots, and calls {@link #admit}. Fails with the reason if there is none. */
    protected abstract CompletableFuture<Void> fill(Watched store);

    /** Whether the store has shown since the last call that it works, although its mark has not arrived. */
    protected boolean hasProgressed(Watched store) {
        return false;
    }

    /** Writes a placement that the quorum has recorded to the cluster's object store, for the tools. Called within a task. */
    protected CompletableFuture<Void> noteInMain(WalPlacement recorded) {
        return WalNotes.writePlacement(main, wal.brokerId(), wal.brokerEpoch(), recorded);
    }

    /** Fails if {@link #noteInMain} would. */
    protected CompletableFuture<?> probeMain() {
        return main.stat(ObjectKeys.walPlacementKey(wal.brokerId(), wal.brokerEpoch()));
    }

    protected void onTick() {}

    /** The state of a store may have changed. */
    protected void onChange() {}

    public final void start() {
        publish();
        timer = parts.slots().retries().after(PERIOD_MS, this::tick);
    }

    /** The executor may end after the lane, so no timer must remain. */
    public void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    protected final boolean isStopped() {
        return lane.hasEnded() || lane.failure() != null;
    }

    protected final WalPlacement placement() {
        return placement;
    }

    protected final WalStore placed(Watched store) {
        return placement.stores().get(store.index);
    }

    private void tick() {
        if (isStopped()) {
            return;
        }
        long nowNs = parts.services().clock().nanoTime();
        for (Watched store : watched) {
            if (hasProgressed(store)) {
                store.requestedAtNs = nowNs;
            }
            if (!store.isRequestInFlight) {
                request(store, () -> query(store));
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
        onTick();
    }

    private void request(Watched store, Supplier<CompletableFuture<Void>> request) {
        store.isRequestInFlight = true;
        store.requestedAtNs = parts.services().clock().nanoTime();
        RetryLoop.start(request)
                .whenComplete((done, error) -> parts.slots().tasks().execute(() -> onResponse(store, error)));
    }

    private boolean isWithdrawalDue() {
        return outageTicks >= OUTAGE_TICKS_BEFORE_WITHDRAWAL
                && !isNoting
                && (notedVersion < placement.version()
                        || (placement.isWritable() && watched.stream().anyMatch(this::mayWithdraw)));
    }

    private boolean mayWithdraw(Watched store) {
        return problem(store) != null && placed(store).isMarked() && isUnneeded(store);
    }

    protected final boolean isUnneeded(Watched store) {
        return parts.trimmer().startLsn() >= neededUntil(store);
    }

    /** A withdrawal while no store can be admitted would stop writes until that outage ends. */
    private void withdrawIfMainResponds() {
        isProbing = true;
        RetryLoop.start(() -> probeMain().thenRun(() -> {}))
                .thenCompose(stat -> parts.registry().refreshed(wal.brokerId(), wal.brokerEpoch()))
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
                store.markCheck.complete(null); // a substitute must not wait for this request's timeout
            }
        }
        if (notedVersion < placement.version()) {
            note().thenRun(() -> LOG.info(
                    "Withdrew the unavailable stores of {}, whose records are all uploaded; a failover does not need them",
                    parts.name()));
        }
    }

    /** Whether {@link #withdraw} and {@link #replace} may be called for this store now. */
    protected final boolean mayRelease(Watched store) {
        return !isNoting && !isStopped() && !store.isRequestInFlight && isUnneeded(store);
    }

    /** Removes a working store from the placement. */
    protected final void withdraw(Watched store, String problem) {
        revoke(store, problem);
        placement = placement.withMark(store.index, "");
        request(store, this::note);
    }

    /** Puts another store in the place of a working one. That is reported as a problem only if it fails. */
    protected final void replace(Watched store, WalStore chosen, SlotStore slots) {
        revoke(store, null);
        request(store, () -> admit(store, chosen, slots));
    }

    private CompletableFuture<Void> query(Watched store) {
        if (store.target.isAdmitted()) {
            store.markCheck = readMark(store)
                    .thenAcceptAsync(mark -> compare(store, mark), parts.slots().tasks());
            return store.markCheck;
        }
        return parts.trimmer().startLsn() < store.admitFromSlot ? CompletableFuture.completedFuture(null) : fill(store);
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
        if (mark.equals(Optional.of(placed(store).mark()))) {
            store.problem = null;
            if (lane.slotsInFlight() == 0 && lane.endLsn() == parts.trimmer().startLsn()) {
                store.target.putEnded(null); // no slot lacks a copy, and no put is coming that would show the recovery
            }
            return;
        }
        revoke(store, changedMarkProblem());
    }

    private void revoke(Watched store, @Nullable String problem) {
        store.target.revoke();
        store.admitFromSlot = neededUntil(store);
        store.problem = problem;
        lane.resumeSlots();
    }

    /** One store at a time, so that the placement in the object store is written in the order of its versions. */
    protected final CompletableFuture<Void> admit(Watched store, WalStore chosen, SlotStore slots) {
        if (isNoting || isStopped()) {
            return CompletableFuture.completedFuture(null);
        }
        placement = placement.with(store.index, chosen);
        return note().thenRun(() -> {
            store.target.admit(slots);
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
                .thenComposeAsync(noted -> noteInMain(next), parts.slots().tasks())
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
        isAnyEmptied = watched.stream().anyMatch(store -> !store.target.isAdmitted());
        statuses = watched.stream()
                .map(store -> new StoreStatus(placed(store).uri(), problem(store)))
                .toList();
        for (int i = 0; i < watched.size(); i++) {
            StoreStatus now = statuses.get(i);
            boolean wasAvailable = before.isEmpty() || before.get(i).isAvailable();
            if (wasAvailable && !now.isAvailable()) {
                LOG.warn("Store {} of {} is unavailable: {}", now.uri(), parts.name(), now.problem());
            } else if (!wasAvailable && now.isAvailable()) {
                LOG.info("Store {} of {} is available again", now.uri(), parts.name());
            }
        }
        onChange();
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

    public final List<StoreStatus> statuses() {
        return statuses;
    }

    /** The number of stores whose disks limit the throughput. */
    public int saturatedStores() {
        return 0;
    }

    /** Whether a store waits for the next trim in order to be released. */
    public boolean awaitsTrim() {
        return false;
    }

    /** See {@link io.freshet.wal.WriteAheadLog#expectReaders}. */
    public void expectReaders(String rack) {}

    public final int availableStores() {
        return (int) statuses.stream().filter(StoreStatus::isAvailable).count();
    }

    /** Whether acknowledged slots may have fewer copies than usual. */
    public final boolean isDegraded() {
        return watched.size() == 1 ? isAnyEmptied : availableStores() < watched.size();
    }

    /** Why no slot can be acknowledged, if too few stores are available. For a single store, only its puts show that it is down. */
    public final Optional<FreshetException> outage() {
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
