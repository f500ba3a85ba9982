// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Extends an expiring lease for as long as a WAL of the broker has no fence. No other broker can lead a partition of this one before it
 * has fenced all of its WALs, so each can have its own extension; see {@code broker/design/without-quorum.md}. It sends no request while heartbeats succeed. Thread-safe.
 */
public final class LeaseExtension implements AutoCloseable {
    /** How long a successful check counts, from its beginning. This bounds how long a replaced broker serves fetches at the log end. */
    public static final long VALID_MS = 2_000;

    /** The minimum time between two checks, which applies while responses wait for one. */
    private static final long TICK_MS = 50;

    private static final long PERIOD_MS = 250;

    /** A check that takes longer does not delay the next one. */
    private static final long SLOW_CHECK_MS = 750;

    /** Checks begin when a quarter of the lease is left, but not earlier than this before its end. */
    private static final long MAX_LEAD_MS = 500;

    private final Lease lease;
    private final Wal wal;
    private final long maxNs;
    private final Clock clock;
    private final Scheduler scheduler;

    // The remaining fields are guarded by this object.
    private CompletableFuture<Boolean> lastCheck = CompletableFuture.completedFuture(false);
    private long lastCheckAtNs;
    private Scheduler.@Nullable Cancellable timer;
    private boolean isClosed;

    /** The broker's S3 or replicated WAL. */
    public interface Wal {
        /** Completes with true if the WAL had no fence at the time of the call. The arguments give an earlier time at which it had none. */
        CompletableFuture<Boolean> checkFence(long unfencedAtNs, long unfencedAtWallMs);
    }

    private LeaseExtension(Lease lease, Wal wal, long maxMs, Clock clock, Scheduler scheduler) {
        this.lease = lease;
        this.wal = wal;
        this.maxNs = maxMs < 0 ? Long.MAX_VALUE : MILLISECONDS.toNanos(maxMs);
        this.clock = clock;
        this.scheduler = scheduler;
        this.lastCheckAtNs = clock.nanoTime() - MILLISECONDS.toNanos(PERIOD_MS);
    }

    /** @param maxMs the maximum time by which the lease is extended; negative for no limit */
    public static LeaseExtension start(Lease lease, Wal wal, long maxMs, Clock clock, Scheduler scheduler) {
        LeaseExtension extension = new LeaseExtension(lease, wal, maxMs, clock, scheduler);
        if (maxMs != 0) {
            extension.tickAfter(0);
        }
        return extension;
    }

    private synchronized void tickAfter(long delayMs) {
        if (!isClosed && !lease.hasEnded()) {
            timer = scheduler.schedule(delayMs, this::tick);
        }
    }

    private void tick() {
        Lease.Renewal renewal = lease.renewal();
        if (renewal == null) {
            tickAfter(PERIOD_MS);
            return;
        }
        long nowNs = clock.nanoTime();
        long leadNs = Math.min(MILLISECONDS.toNanos(MAX_LEAD_MS), (renewal.untilNs() - renewal.atNs()) / 4);
        long expiredNs = nowNs - renewal.untilNs();
        if (expiredNs < -leadNs) {
            tickAfter(NANOSECONDS.toMillis(-leadNs - expiredNs) + 1);
            return;
        }
        if (expiredNs < maxNs && isDue(nowNs)) {
            long validNs = MILLISECONDS.toNanos(VALID_MS);
            check(renewal, nowNs, expiredNs + validNs < maxNs ? nowNs + validNs : renewal.untilNs() + maxNs);
        }
        tickAfter(TICK_MS);
    }

    private boolean isDue(long nowNs) {
        boolean isAwaited = lease.isAwaited();
        synchronized (this) {
            long elapsedMs = NANOSECONDS.toMillis(nowNs - lastCheckAtNs);
            return lastCheck.isDone() ? isAwaited || elapsedMs >= PERIOD_MS : elapsedMs >= SLOW_CHECK_MS;
        }
    }

    private void check(Lease.Renewal renewal, long nowNs, long untilNs) {
        long number = lease.beginCheck();
        CompletableFuture<Boolean> check = wal.checkFence(renewal.atNs(), renewal.atWallMs());
        synchronized (this) {
            lastCheck = check;
            lastCheckAtNs = nowNs;
        }
        check.thenAccept(isUnfenced -> {
            if (isUnfenced) {
                lease.checked(number, untilNs);
            }
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
