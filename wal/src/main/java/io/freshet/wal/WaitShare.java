// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import java.util.concurrent.TimeUnit;

/**
 * Whether a client has recently spent more than a quarter of its time waiting for this broker. That includes a client that takes turns
 * among three brokers, and excludes one that writes once a second or on a timer. Time is an argument. Not thread-safe.
 */
public final class WaitShare {
    private static final int MIN_BROKERS = 3;
    private static final long MEMORY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The network and the default {@code linger.ms}, which would outweigh the waits for a fast store. */
    private static final long TURNAROUND_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private int brokers = MIN_BROKERS;
    private long balanceNs = -MEMORY_NS;
    private long changedAtNs;
    private boolean isWaiting;
    private boolean isExceeded;
    private long beganAtNs;
    private final Variation waits = new Variation();
    private final Variation intervals = new Variation();

    /** The moving average of the differences between consecutive durations. */
    private static final class Variation {
        long lastNs;
        long averageNs;

        void add(long durationNs) {
            averageNs += (Math.min(MEMORY_NS / 4, Math.abs(durationNs - lastNs)) - averageNs) / 4;
            lastNs = durationNs;
        }
    }

    public WaitShare(long nowNs) {
        this.changedAtNs = nowNs;
        this.beganAtNs = nowNs;
    }

    /** Lowers the required share for a client that may take turns among more than three brokers. */
    void spreadOver(int brokerCount) {
        brokers = Math.max(MIN_BROKERS, brokerCount);
    }

    /** Begins a wait, unless one is in progress. Returns whether the share is exceeded. */
    public boolean begin(long nowNs) {
        if (!isWaiting) {
            intervals.add(nowNs - beganAtNs);
            beganAtNs = nowNs;
            change(nowNs, -Math.max(0, (nowNs - changedAtNs) * MIN_BROKERS / brokers - TURNAROUND_NS));
            if (balanceNs > 0 && !isExceeded) {
                // The wait now moves to the client's other brokers, which need time to detect it too.
                balanceNs = MEMORY_NS;
            }
            isExceeded = balanceNs > 0;
        }
        // The requests of a timer are evenly spaced, however long each one takes.
        return isExceeded && intervals.averageNs >= waits.averageNs / 4;
    }

    /** Ends the wait, if one is in progress. */
    public void end(long nowNs) {
        if (isWaiting) {
            waits.add(nowNs - beganAtNs);
            change(nowNs, (nowNs - changedAtNs) * (4L * brokers - MIN_BROKERS) / brokers);
        }
    }

    private void change(long nowNs, long byNs) {
        balanceNs = Math.max(-MEMORY_NS, Math.min(MEMORY_NS, balanceNs + byNs));
        changedAtNs = nowNs;
        isWaiting = !isWaiting;
    }
}
