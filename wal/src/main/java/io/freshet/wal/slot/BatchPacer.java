// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a batch waits for more entries. Puts are limited by a token bucket that refills at {@code putsPerSecond} up to
 * {@code putBurst}. While tokens are available, an idle lane writes immediately, and a busy one waits at most for the latency target minus
 * the put latency. Otherwise, batches wait for the next token, but never beyond the maximum age. Full batches do not wait. Pure: time is an
 * argument. Used by the lane only.
 */
public final class BatchPacer {
    private final S3WalConfig.Batching batching;
    private final PutBudget budget;

    BatchPacer(S3WalConfig.Batching batching, long nowNs) {
        this.batching = batching;
        this.budget = new PutBudget(batching.putsPerSecond(), batching.putBurst(), nowNs);
    }

    /**
     * Nanoseconds until a batch that was begun at {@code openedNs} should be written; 0: now.
     *
     * @param isFull whether the batch has reached its size limit
     * @param isFlightEmpty whether no slot is in flight
     * @param putNs how long a put usually takes
     */
    long delayNs(long nowNs, long openedNs, boolean isFull, boolean isFlightEmpty, long putNs) {
        if (isFull) {
            return 0;
        }
        long untilTokenNs = budget.delayNs(nowNs);
        long ageNs = nowNs - openedNs;
        long untilAgeNs = isFlightEmpty ? 0 : lingerNs(putNs) - ageNs;
        long untilMaxAgeNs = TimeUnit.MILLISECONDS.toNanos(batching.maxAgeMs()) - ageNs;
        return Math.max(0, Math.min(untilMaxAgeNs, Math.max(untilTokenNs, untilAgeNs)));
    }

    /** Charges the put of a closed batch. A put that the size or age limit forced beyond the budget incurs no debt. */
    void closed(long nowNs) {
        budget.spend(nowNs);
    }

    double tokens() {
        return budget.tokens();
    }

    private long lingerNs(long putNs) {
        long wanted = TimeUnit.MILLISECONDS.toNanos(batching.latencyTargetMs()) - putNs;
        long min = TimeUnit.MILLISECONDS.toNanos(batching.minAgeMs());
        long max = TimeUnit.MILLISECONDS.toNanos(batching.maxAgeMs());
        return Math.max(min, Math.min(max, wanted));
    }
}
