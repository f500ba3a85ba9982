// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

/**
 * Detects a producer that waits for one request at a time, but has no constant window. On average, its requests are as large after a fast
 * response as after a slow one, whereas those of a producer that keeps up shrink with the latency. Not thread-safe.
 */
final class VaryingBatches {
    private static final double MAX_SCORE = 8;
    private static final double MIN_SCORE = -0.5;

    /** Lets a rejected producer have another fast response after at most 32 slow ones. */
    private static final double RECOVERY = 1 / 64.0;

    private double score = 1;
    private double slowAverage;
    private int samples;

    /**
     * Returns whether the sizes so far are independent of the latency.
     *
     * @param lastRound the latency of the previous request, as a fraction of the linger time
     */
    boolean add(long records, double lastRound) {
        // Every request has one record, however little has accumulated.
        long size = records - 1;
        if (lastRound >= ProducerWindow.SLOW) {
            samples = Math.min(8, samples + 1);
            slowAverage += (size - slowAverage) / samples;
            score += score <= 0 ? RECOVERY : 0;
        } else if (slowAverage > 0) {
            // The threshold is halfway between the relative sizes of the two kinds of producers.
            score += Math.min(3, size / slowAverage) - (1 + lastRound) / 2;
            score = Math.max(MIN_SCORE, Math.min(MAX_SCORE, score));
        }
        return samples >= 4 && slowAverage > 0 && score > 0;
    }
}
