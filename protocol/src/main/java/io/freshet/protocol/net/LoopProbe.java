// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Measures how late an event loop runs its tasks. A request that arrives while the loop is busy waits unseen in its socket, because its
 * own time begins only when it is read. Missed samples are made up for, so a long delay counts as often as it was long. Replays are paced
 * by these delays only while there are produce requests, so it samples rarely without them. Confined to the loop.
 */
final class LoopProbe implements Runnable {
    /** How often one of a server's loops is sampled while there are produce requests. */
    static final long PERIOD_MS = 10;

    static final long IDLE_PERIOD_MS = 500;

    private static final long IDLE_AFTER_NS = TimeUnit.SECONDS.toNanos(2);

    private final Scheduler loop;
    private final Clock clock;
    private final long busyPeriodMs;
    private final LongSupplier produceCount;
    private final LongConsumer delays;

    private long seenCount;
    private long idleAtNs;
    private long dueNs;

    /** @param delays receives each delay in nanoseconds */
    LoopProbe(Scheduler loop, Clock clock, int loops, LongSupplier produceCount, LongConsumer delays) {
        this.loop = loop;
        this.clock = clock;
        this.busyPeriodMs = PERIOD_MS * loops;
        this.produceCount = produceCount;
        this.delays = delays;
        this.idleAtNs = clock.nanoTime();
    }

    void start() {
        scheduleIn(IDLE_PERIOD_MS);
    }

    @Override
    public void run() {
        long nowNs = clock.nanoTime();
        long count = produceCount.getAsLong();
        if (count != seenCount) {
            seenCount = count;
            idleAtNs = nowNs + IDLE_AFTER_NS;
        }
        long periodMs = nowNs - idleAtNs < 0 ? busyPeriodMs : Math.max(busyPeriodMs, IDLE_PERIOD_MS);
        long delayNs = Math.max(0, nowNs - dueNs);
        for (; delayNs >= 0; delayNs -= TimeUnit.MILLISECONDS.toNanos(periodMs)) {
            delays.accept(delayNs);
        }
        scheduleIn(periodMs);
    }

    private void scheduleIn(long delayMs) {
        dueNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        loop.schedule(delayMs, this);
    }
}
