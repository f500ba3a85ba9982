// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import java.util.concurrent.TimeUnit;

/**
 * Whether a client has recently spent more than a quarter of its time waiting for this broker. That includes a client that takes turns
 * among three brokers, and excludes one that writes once a second. Time is an argument. Not thread-safe.
 */
public final class WaitShare {
    private static final int WAIT_WEIGHT = 3;
    private static final long MEMORY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The network and the default {@code linger.ms}, which would outweigh the waits for a fast store. */
    private static final long TURNAROUND_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private long balanceNs = -MEMORY_NS;
    private long changedAtNs;
    private boolean isWaiting;

    public WaitShare(long nowNs) {
        this.changedAtNs = nowNs;
    }

    /** Begins a wait, unless one is in progress. Returns whether the share is exceeded. */
    public boolean begin(long nowNs) {
        if (!isWaiting) {
            change(nowNs, -Math.max(0, nowNs - changedAtNs - TURNAROUND_NS));
        }
        return balanceNs > 0;
    }

    /** Ends the wait, if one is in progress. */
    public void end(long nowNs) {
        if (isWaiting) {
            change(nowNs, WAIT_WEIGHT * (nowNs - changedAtNs));
        }
    }

    private void change(long nowNs, long byNs) {
        balanceNs = Math.max(-MEMORY_NS, Math.min(MEMORY_NS, balanceNs + byNs));
        changedAtNs = nowNs;
        isWaiting = !isWaiting;
    }
}
