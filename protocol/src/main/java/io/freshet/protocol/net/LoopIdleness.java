// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The fraction of time in which event loops use no CPU. Each loop samples its own CPU time periodically. A query returns the mean since the
 * previous query, if that was more than a second ago. Thread-safe.
 */
final class LoopIdleness {
    private static final long MIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final boolean isMeasured = threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled();
    private final AtomicLongArray cpuNs;
    private final Clock clock;
    /** Guarded by this object's lock, as are the next two. */
    private long requestedAtNs;

    private long cpuThenNs;
    private double share = 1;

    LoopIdleness(int loops, Clock clock) {
        this.cpuNs = new AtomicLongArray(loops);
        this.clock = clock;
        this.requestedAtNs = clock.nanoTime();
    }

    /** Called on the loop of this number. */
    void note(int loop) {
        if (isMeasured) {
            cpuNs.lazySet(loop, threads.getCurrentThreadCpuTime());
        }
    }

    /** 0 if they are always busy, 1 if they never are or it is not known. */
    synchronized double share() {
        long nowNs = clock.nanoTime();
        long spanNs = nowNs - requestedAtNs;
        if (spanNs >= MIN_NS) {
            long sumNs = 0;
            for (int i = 0; i < cpuNs.length(); i++) {
                sumNs += cpuNs.get(i);
            }
            double busy = (sumNs - cpuThenNs) / ((double) spanNs * cpuNs.length());
            share = Math.max(0, Math.min(1, 1 - busy));
            requestedAtNs = nowNs;
            cpuThenNs = sumNs;
        }
        return share;
    }
}
