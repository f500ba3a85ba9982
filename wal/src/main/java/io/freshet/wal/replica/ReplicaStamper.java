// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Compares a replica's stamp with the quorum's after each start, and then reports a new one while slots arrive. An idle replica reports
 * only its disk's first stamp. Thread-safe; never blocks.
 */
public final class ReplicaStamper implements Runnable {
    public static final long PERIOD_MS = 1_000;

    /** A recorded stamp normally covers each slot within this time. */
    public static final Duration MAX_DELAY = Duration.ofSeconds(10);

    private static final long PAUSE_NS = MAX_DELAY.minusMillis(2 * PERIOD_MS).toNanos();
    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final LocalReplica replica;
    private final Quorum quorum;
    private final Clock clock;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long pausedUntilNs;

    /** The quorum, with the node's own copy of the metadata. */
    public interface Quorum {
        /** Whether the cluster's feature level permits stamps. */
        boolean hasStamps();

        /** Completes when the other methods show everything that was committed before the call. */
        CompletableFuture<Void> caughtUp();

        List<WalState> wals();

        /** 0 if there is none. */
        long recorded(String diskId);

        /** Never lowers the recorded counter. */
        CompletableFuture<Void> record(String diskId, long counter);
    }

    public ReplicaStamper(LocalReplica replica, Quorum quorum, Clock clock) {
        this.replica = replica;
        this.quorum = quorum;
        this.clock = clock;
        this.pausedUntilNs = clock.nanoTime();
    }

    /** Begins a round unless one is in progress. The next round retries what failed. */
    @Override
    public void run() {
        if (replica.mark().isPresent() && quorum.hasStamps() && isRunning.compareAndSet(false, true)) {
            replica.submit(open -> open.history().isCompared() ? report(open) : compare())
                    .thenCompose(round -> round)
                    .whenComplete((done, error) -> isRunning.set(false));
        }
    }

    private CompletableFuture<Void> compare() {
        return quorum.caughtUp().thenCompose(done -> {
            Set<String> usedMarks = quorum.wals().stream()
                    .flatMap(wal -> wal.placement().stores().stream())
                    .map(WalStore::mark)
                    .collect(Collectors.toSet());
            return replica.submit(open -> {
                        open.history().compare(quorum.recorded(open.diskId()), usedMarks);
                        return true;
                    })
                    .thenAccept(compared -> {});
        });
    }

    private CompletableFuture<Void> report(Incarnation open) throws IOException {
        long nowNs = clock.nanoTime();
        if (nowNs - pausedUntilNs < 0 || !open.history().isReportDue(quorum.recorded(open.diskId()))) {
            return NOTHING;
        }
        return quorum.record(open.diskId(), open.history().advance()).thenRun(() -> pausedUntilNs = nowNs + PAUSE_NS);
    }
}
