// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

/** A token bucket for puts. Pure: time is an argument. Used by the lane only. */
final class PutBudget {
    private final double perSecond;
    private final int burst;
    private double tokens;
    private long filledAtNs;

    PutBudget(double perSecond, int burst, long nowNs) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.tokens = burst;
        this.filledAtNs = nowNs;
    }

    /** Nanoseconds until a put is allowed. */
    long delayNs(long nowNs) {
        fill(nowNs);
        return tokens >= 1 ? 0 : (long) Math.ceil((1 - tokens) * 1e9 / perSecond);
    }

    /** A put beyond the budget incurs no debt. */
    void spend(long nowNs) {
        fill(nowNs);
        tokens = Math.max(0, tokens - 1);
    }

    double tokens() {
        return tokens;
    }

    private void fill(long nowNs) {
        tokens = Math.min(burst, tokens + (nowNs - filledAtNs) * 1e-9 * perSecond);
        filledAtNs = nowNs;
    }
}
