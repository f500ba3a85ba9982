// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.concurrent.TimeUnit;

/**
 * The time spent in slow syncs, less a credit for each fast one. It distinguishes a slow disk from occasional delays: a single sync never
 * exceeds the limit, and an exceeded limit stays so until the sum is zero again. Not thread-safe.
 */
final class SlowTime {
    private static final long CREDIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final long limitNs;
    private long sumNs;
    private boolean isExceeded;

    SlowTime(long limitNs) {
        this.limitNs = limitNs;
    }

    void add(long syncNs, boolean isSlow) {
        sumNs = isSlow ? Math.min(limitNs, sumNs + Math.min(syncNs, limitNs / 2)) : Math.max(0, sumNs - CREDIT_NS);
        isExceeded = sumNs == limitNs || (isExceeded && sumNs > 0);
    }

    boolean isExceeded() {
        return isExceeded;
    }

    boolean isZero() {
        return sumNs == 0;
    }
}
