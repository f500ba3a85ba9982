// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import java.time.Duration;

/** Limits a kind of log message to one per period, and counts the others. Thread-safe. */
public final class LogLimiter {
    private final long periodNanos;
    private boolean hasLogged;
    private long loggedNanos;
    private long suppressed;

    public LogLimiter(Duration period) {
        this.periodNanos = period.toNanos();
    }

    /** Whether to log the message. {@code nowNanos} is a time of the monotonic clock. */
    public synchronized boolean tryAcquire(long nowNanos) {
        if (hasLogged && nowNanos - loggedNanos < periodNanos) {
            suppressed++;
            return false;
        }
        hasLogged = true;
        loggedNanos = nowNanos;
        return true;
    }

    /** The number of messages suppressed since the previous call. */
    public synchronized long takeSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }
}
