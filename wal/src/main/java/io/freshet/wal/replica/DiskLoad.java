// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.util.concurrent.TimeUnit;

/**
 * Detects that a disk limits the throughput. With group commit, even a light load keeps a disk busy, so only the time of large or slow
 * groups counts. Used by one thread at a time.
 */
final class DiskLoad {
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LARGE_BYTES = 256 << 10;
    private static final double SATURATED_SHARE = 0.7;

    private long sinceNs;
    private long busyNs;
    private boolean isSaturated;

    DiskLoad(long nowNs) {
        sinceNs = nowNs;
    }

    void written(long sizeBytes, long tookNs) {
        busyNs += sizeBytes >= LARGE_BYTES || tookNs >= SLOW_NS ? tookNs : 0;
    }

    boolean isSaturated(long nowNs) {
        if (nowNs - sinceNs >= WINDOW_NS) {
            isSaturated = busyNs >= SATURATED_SHARE * (nowNs - sinceNs);
            sinceNs = nowNs;
            busyNs = 0;
        }
        return isSaturated;
    }
}
