// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Randomness;

/**
 * How many times a request to the store is attempted, and the bounds of its {@link Backoff}, which has full jitter.
 *
 * @param maxAttempts tries in all, 1 or more
 * @param firstDelayMs upper bound of the first delay
 * @param maxDelayMs upper bound of every delay
 */
public record RetryPolicy(int maxAttempts, long firstDelayMs, long maxDelayMs) {
    /** Six tries within about 12 s of waiting at most. */
    public static final RetryPolicy STANDARD = new RetryPolicy(6, 200, 5_000);

    /** For a WAL store, whose users retry too: three tries within 60 ms of waiting at most. */
    public static final RetryPolicy FAST = new RetryPolicy(3, 20, 200);

    /** One try. */
    public static final RetryPolicy NONE = new RetryPolicy(1, 0, 0);

    public RetryPolicy {
        if (maxAttempts < 1 || firstDelayMs < 0 || maxDelayMs < firstDelayMs) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid retry policy of " + maxAttempts + " attempts with a backoff of " + firstDelayMs + " to "
                            + maxDelayMs + " ms; use at least 1 attempt and ascending delays");
        }
    }

    /** Milliseconds to wait after {@code failedAttempts} (1 or more) tries failed. */
    long delayMs(int failedAttempts, Randomness randomness) {
        return new Backoff(firstDelayMs, maxDelayMs).fullJitterMs(failedAttempts, randomness);
    }
}
