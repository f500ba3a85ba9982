// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * For how long this process may act as the owner of what it leads: an instant on its monotonic clock, which goes on while the
 * process is stopped. {@link Membership} renews it, and {@link LeaseExtension} extends it for the partitions on the S3 and replicated WALs. Any thread
 * may ask, at the cost of a volatile read and a look at the clock.
 */
public final class Lease {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    /** Longer than a controller election. */
    private static final long LATE_NS = Duration.ofSeconds(3).toNanos();

    private final Clock clock;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /** Guarded by this object. */
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    /** The number of fence checks that have begun. Guarded by this object. */
    private long checks;

    /** When {@link #isLate} first found the lease expired. Guarded by this object. */
    private long lateSinceNs;

    private volatile long untilNs;
    private volatile long extendedUntilNs;
    private volatile long maxPrefixReadsNs;
    private volatile @Nullable Renewal renewal;
    private volatile boolean hasEnded;

    /** A heartbeat that was sent at this time renewed the lease until {@code untilNs}. */
    record Renewal(long atNs, long atWallMs, long untilNs) {}

    /** A lease that is over. */
    public Lease(Clock clock) {
        this.clock = clock;
        this.untilNs = clock.nanoTime();
        this.extendedUntilNs = untilNs;
        this.lateSinceNs = untilNs - 1;
    }

    /** Whether this process may acknowledge appends and serve reads now. */
    public boolean isHeld() {
        return clock.nanoTime() - untilNs < 0;
    }

    /** Whether the lease has expired, but no takeover had ended one of the WALs a moment ago. */
    public boolean isExtended() {
        return !isHeld() && isHeldOrExtended();
    }

    /** Whether this process may serve the partitions that the fences of its WALs guard. */
    public boolean isHeldOrExtended() {
        return isHeld() || (!hasEnded && clock.nanoTime() - extendedUntilNs < 0);
    }

    /**
     * Whether this process may return the acknowledged records of guarded partitions, although it may have been replaced. They are a
     * prefix of any later leader's log.
     */
    public boolean allowsPrefixReads() {
        return !hasEnded && renewal != null && clock.nanoTime() - untilNs < maxPrefixReadsNs;
    }

    /** @param maxMs for how long after the lease has expired; negative for no limit */
    public void allowPrefixReads(long maxMs) {
        maxPrefixReadsNs = maxMs < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(maxMs);
    }

    /**
     * Whether the lease has expired, but requests should wait for its renewal. The time counts from the first call after the expiry,
     * because a process that was paused could not send a heartbeat earlier.
     */
    public boolean isLate() {
        if (isHeld() || hasEnded) {
            return false;
        }
        synchronized (this) {
            long nowNs = clock.nanoTime();
            if (lateSinceNs - untilNs < 0) {
                lateSinceNs = nowNs;
            }
            return nowNs - lateSinceNs < LATE_NS;
        }
    }

    /** Whether the lease expired more than {@code grace} ago and was not renewed. */
    public boolean isExpiredFor(Duration grace) {
        return clock.nanoTime() - untilNs > grace.toNanos();
    }

    /** Runs {@code task}, which must not block, as soon as the lease is held or a later fence check succeeds. */
    public Cancellable whenConfirmed(Runnable task) {
        Waiter waiter;
        synchronized (this) {
            waiter = new Waiter(task, checks);
            waiters.add(waiter);
        }
        runWaiters();
        return waiter;
    }

    /** Runs the waiting tasks if the lease is held. The caller holds no lock. */
    private void runWaiters() {
        List<Waiter> due;
        synchronized (this) {
            if (waiters.isEmpty() || !isHeld()) {
                return;
            }
            due = List.copyOf(waiters);
            waiters.clear();
        }
        run(due);
    }

    /** Runs {@code listener}, which must not block, after each renewal and successful fence check, and when the lease ends. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Called after a heartbeat, and after {@link #end}. The caller holds no lock. */
    void changed() {
        runWaiters();
        listeners.forEach(Runnable::run);
    }

    private static void run(List<Waiter> due) {
        for (Waiter waiter : due) {
            try {
                waiter.task.run();
            } catch (RuntimeException e) {
                LOG.error("A task that was waiting for the broker's lease failed", e);
            }
        }
    }

    /** Has no effect if the lease already lasts longer. */
    void renew(Renewal renewed) {
        if (renewed.untilNs - untilNs > 0) {
            untilNs = renewed.untilNs;
            renewal = renewed;
        }
    }

    /** The latest renewal; null if there was none. */
    @Nullable
    Renewal renewal() {
        return renewal;
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    synchronized boolean isAwaited() {
        return !waiters.isEmpty();
    }

    /** Returns the number of a fence check that begins after this call. */
    synchronized long beginCheck() {
        return ++checks;
    }

    /** The check found no fence, which extends the lease until {@code instantNs}. The caller holds no lock. */
    void checked(long check, long instantNs) {
        List<Waiter> due;
        synchronized (this) {
            if (instantNs - extendedUntilNs > 0) {
                extendedUntilNs = instantNs;
            }
            due = waiters.stream()
                    .filter(waiter -> waiter.earlierChecks < check)
                    .toList();
            due.forEach(waiters::remove);
        }
        run(due);
        listeners.forEach(Runnable::run);
    }

    /** The lease and its extension are over for good. */
    void end() {
        hasEnded = true;
        untilNs = clock.nanoTime();
    }

    private final class Waiter implements Cancellable {
        private final Runnable task;

        private final long earlierChecks;

        Waiter(Runnable task, long earlierChecks) {
            this.earlierChecks = earlierChecks;
            this.task = task;
        }

        @Override
        public void cancel() {
            synchronized (Lease.this) {
                waiters.remove(this);
            }
        }
    }
}
