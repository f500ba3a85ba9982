// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits how often a client is sent to another broker. A client that keeps returning cannot follow the redirect, for example because
 * the broker that serves its Metadata requests sees another address. Thread-safe.
 */
final class Redirects {
    static final int MAX_ENTRIES = 50_000;

    /** Requests that arrive this close together were sent before the client saw the first redirect. */
    private static final long ATTEMPT_NANOS = MILLISECONDS.toNanos(50);

    /** A client that stays away for this long has followed the redirect. */
    private static final long FOLLOWED_NANOS = SECONDS.toNanos(10);

    private static final long IDLE_NANOS = MINUTES.toNanos(10);
    private static final long SWEEP_NANOS = SECONDS.toNanos(1);

    private final int maxAttempts;
    private final long serveNanos;
    private final Map<Object, Attempts> attempts = new HashMap<>();
    private long sweptNanos;

    private final class Attempts {
        private final Object cause;
        private int count = 1;
        private long lastAttemptNanos;
        private long lastSeenNanos;

        Attempts(Object cause, long nowNanos) {
            this.cause = cause;
            this.lastAttemptNanos = nowNanos;
        }

        boolean isExpired(long nowNanos) {
            return count > maxAttempts
                    ? nowNanos - lastAttemptNanos > serveNanos || nowNanos - lastSeenNanos > IDLE_NANOS
                    : nowNanos - lastAttemptNanos > FOLLOWED_NANOS;
        }
    }

    /** @param serveNanos how long a client is served after {@code maxAttempts} redirects */
    Redirects(int maxAttempts, long serveNanos) {
        this.maxAttempts = maxAttempts;
        this.serveNanos = serveNanos;
    }

    /**
     * Counts a request, and returns false if it must be served here. So must requests that there is no room to count.
     *
     * @param cause the count restarts when it changes
     */
    synchronized boolean allows(Object key, Object cause, long nowNanos) {
        Attempts known = attempts.get(key);
        if (known == null && !hasRoom(nowNanos)) {
            return false;
        }
        if (known == null || !known.cause.equals(cause) || known.isExpired(nowNanos)) {
            known = new Attempts(cause, nowNanos);
            attempts.put(key, known);
        } else if (known.count <= maxAttempts && nowNanos - known.lastAttemptNanos >= ATTEMPT_NANOS) {
            known.count++;
            known.lastAttemptNanos = nowNanos;
        }
        known.lastSeenNanos = nowNanos;
        return known.count <= maxAttempts;
    }

    private boolean hasRoom(long nowNanos) {
        if (Math.abs(nowNanos - sweptNanos) > SWEEP_NANOS) {
            sweptNanos = nowNanos;
            attempts.values().removeIf(known -> known.isExpired(nowNanos));
        }
        return attempts.size() < MAX_ENTRIES;
    }
}
