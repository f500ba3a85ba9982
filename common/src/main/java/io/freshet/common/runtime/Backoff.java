// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

/**
 * Exponential backoff: the delay doubles with each consecutive failure, from {@code initialMs} to {@code maxMs}. The caller counts the
 * failures, from 1. The two kinds of jitter are those of "Exponential Backoff And Jitter", AWS Architecture Blog, 2015.
 */
public record Backoff(long initialMs, long maxMs) {
    /** The delay after {@code failures} consecutive failures. */
    public long delayMs(int failures) {
        int doublings = Math.min(Math.max(failures - 1, 0), Long.SIZE - 1);
        return initialMs > maxMs >> doublings ? maxMs : initialMs << doublings;
    }

    /** A uniform delay between zero and {@link #delayMs}. */
    public long fullJitterMs(int failures, Randomness randomness) {
        return randomness.nextLong(delayMs(failures) + 1);
    }

    /** A uniform delay between half of {@link #delayMs} and all of it. */
    public long equalJitterMs(int failures, Randomness randomness) {
        long half = delayMs(failures) / 2;
        return half + randomness.nextLong(half + 1);
    }
}
