// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Slows down who gives wrong passwords: after {@value #FREE} of them in a row for one user from one address, that address waits before it may
 * name that user again, twice as long each time. All others, and those who are logged in already, notice nothing; so a program
 * that repeats an old password keeps nobody out. Safe for use by many threads.
 */
final class Attempts {
    static final int FREE = 5;
    static final long LONGEST_WAIT_MS = 30_000;
    private static final Backoff BACKOFF = new Backoff(1_000, LONGEST_WAIT_MS);
    private static final long FORGOTTEN_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int REMEMBERED = 10_000;

    private final Clock clock;
    /** The latest failure last. */
    private final Map<String, Failures> failures = new LinkedHashMap<>();

    private record Failures(int count, long lastNs) {}

    Attempts(Clock clock) {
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
