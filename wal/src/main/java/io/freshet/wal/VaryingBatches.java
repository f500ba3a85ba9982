// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

/**
 * Detects a producer that waits for one request at a time, but has no constant window. On average, its requests are as large after a fast
 * response as after a slow one, whereas those of a producer that keeps up shrink with the latency. Not thread-safe.
 */
final class VaryingBatches {
    /** By how many average requests the sizes may fall short by chance. */
    private static final int TOLERANCE = 4;
    /** Per request. It lets a rejected producer have another fast response after about 30 slow ones. */
    private static final double DECAY = 255 / 256.0;

    private double fastSum;
    /** The required {@link #fastSum} in units of {@link #slowAverage}, so a better average also corrects earlier comparisons. */
    private double required;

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
        fastSum *= DECAY;
        required *= DECAY;
        if (lastRound >= ProducerWindow.SLOW) {
            samples = Math.min(32, samples + 1);
            slowAverage += (size - slowAverage) / samples;
        } else if (samples > 0) {
            fastSum += size;
            // The threshold is halfway between the relative sizes of the two kinds of producers.
            required += (1 + lastRound) / 2;
        }
        return samples >= 4 && fastSum > slowAverage * (required - TOLERANCE);
    }
}
