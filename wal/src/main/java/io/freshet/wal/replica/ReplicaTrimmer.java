// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.stream.WalState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Discards the slots that the quorum no longer needs, by the node's own copy of the metadata. Thread-safe; never blocks. */
public final class ReplicaTrimmer implements Runnable {
    public static final long PERIOD_MS = 1_000;

    private final LocalReplica replica;
    private final Quorum quorum;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /**
     * @param wals the WALs of a broker that are not retired
     * @param caughtUp completes when {@code wals} shows everything that was committed before the call
     * @param mirrored completes when the metadata mirror has everything that {@code wals} has shown
     */
    public record Quorum(
            IntFunction<List<WalState>> wals,
            Supplier<CompletableFuture<Void>> caughtUp,
            Supplier<CompletableFuture<Void>> mirrored) {}

    public ReplicaTrimmer(LocalReplica replica, Quorum quorum) {
        this.replica = replica;
        this.quorum = quorum;
    }

    /** Begins a round unless one is in progress. The next round retries what failed. */
    @Override
    public void run() {
        if ((replica.mark().isPresent() || replica.hasFailed()) && isRunning.compareAndSet(false, true)) {
            replica.submit(open -> {
                        open.files().deleteUnused();
                        return open.firstSlots();
                    })
                    .thenCompose(this::trim)
                    .whenComplete((done, error) -> isRunning.set(false));
        }
    }

    /** The quorum lists a WAL before its first put, so one that is unknown after catching up is retired. */
    private CompletableFuture<Boolean> trim(Map<Replica.Key, Long> firstSlots) {
        Map<Replica.Key, Optional<Long>> due = due(firstSlots);
        if (due.containsValue(Optional.<Long>empty())) {
            return quorum.caughtUp.get().thenCompose(done -> apply(due(firstSlots)));
        }
        return due.isEmpty() ? CompletableFuture.completedFuture(false) : apply(due);
    }

    /** The first needed slot of each WAL that has earlier ones; empty for an unknown WAL. */
    private Map<Replica.Key, Optional<Long>> due(Map<Replica.Key, Long> firstSlots) {
        Map<Replica.Key, Optional<Long>> due = new LinkedHashMap<>();
        firstSlots.forEach((key, firstSlot) -> {
            Optional<Long> start = quorum.wals.apply(key.brokerId()).stream()
                    .filter(wal -> wal.brokerEpoch() == key.walEpoch())
                    .map(wal -> wal.isFreed() ? Long.MAX_VALUE : wal.startSlot())
                    .findFirst();
            if (start.isEmpty() || start.get() > firstSlot) {
                due.put(key, start);
            }
        });
        return due;
    }

    private CompletableFuture<Boolean> apply(Map<Replica.Key, Optional<Long>> due) {
        return quorum.mirrored
                .get()
                .thenCompose(done -> replica.submit(open -> {
                    due.forEach((key, start) ->
                            start.ifPresentOrElse(slot -> open.trim(key, slot), () -> open.retire(key)));
                    return true;
                }));
    }
}
