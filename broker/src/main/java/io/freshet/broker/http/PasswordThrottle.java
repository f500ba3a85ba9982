// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Throttles wrong passwords. After {@value #FREE} consecutive failures for one user from one address, that address must wait before trying
 * that user again, and the wait doubles each time. Other callers and those already authenticated are unaffected, so a program that retries
 * an old password does not lock them out. Thread-safe.
 */
final class PasswordThrottle {
    static final int FREE = 5;
    static final long LONGEST_WAIT_MS = 30_000;
    private static final Backoff BACKOFF = new Backoff(1_000, LONGEST_WAIT_MS);
    private static final long FORGOTTEN_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int REMEMBERED = 10_000;

    private final Clock clock;
    /** The latest failure last. */
    private final Map<String, Failures> failures = new LinkedHashMap<>();

    private record Failures(int count, long lastNs) {}

    PasswordThrottle(Clock clock) {
        this.clock = clock;
    }

    /** Milliseconds until {@code who} may try again; 0 if that is now. */
    synchronized long waitMs(String who) {
        Failures known = failures.get(who);
        if (known == null || known.count < FREE) {
            return 0;
        }
        long waitMs = BACKOFF.delayMs(known.count - FREE + 1);
        long passedMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - known.lastNs);
        return Math.max(0, waitMs - passedMs);
    }

    synchronized void failed(String who) {
        long now = clock.nanoTime();
        Failures known = failures.remove(who);
        int before = known == null || now - known.lastNs > FORGOTTEN_NS ? 0 : known.count;
        failures.put(who, new Failures(before + 1, now));
        if (failures.size() > REMEMBERED) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    synchronized void succeeded(String who) {
        failures.remove(who);
    }
}
