// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.common.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits denials in the audit log. A denied client keeps retrying, so the same denial is logged once a minute, with the number of
 * suppressed occurrences. A client that varies the names causes at most {@value #MAX_PER_SECOND} lines per second. Thread-safe.
 */
public final class DenialLogLimiter {
    static final int MAX_PER_SECOND = 50;
    private static final long QUIET_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int REMEMBERED = 1000;

    private final Clock clock;
    private final Map<String, Logged> logged = new LinkedHashMap<>();
    private long secondBegan;
    private int inThisSecond;
    private long leftOut;

    public DenialLogLimiter(Clock clock) {
        this.clock = clock;
        this.secondBegan = clock.nanoTime();
    }

    private static final class Logged {
        private final long atNs;
        private int again;

        Logged(long atNs) {
            this.atNs = atNs;
        }
    }

    /** What to write of {@code denial} now, if anything. */
    public synchronized Optional<String> logLine(String denial) {
        long now = clock.nanoTime();
        Logged before = logged.get(denial);
        if (before != null && now - before.atNs < QUIET_NS) {
            before.again++;
            return Optional.empty();
        }
        if (now - secondBegan >= SECOND_NS) {
            secondBegan = now;
            inThisSecond = 0;
        }
        if (inThisSecond >= MAX_PER_SECOND) {
            leftOut++;
            return Optional.empty();
        }
        inThisSecond++;
        logged.remove(denial);
        logged.put(denial, new Logged(now));
        if (logged.size() > REMEMBERED) {
            logged.remove(logged.keySet().iterator().next());
        }
        String line = denial;
        if (before != null && before.again > 0) {
            line += ", and " + before.again + " times since it was last told";
        }
        if (leftOut > 0) {
            line += "; " + leftOut + " refusals before this one were left out";
            leftOut = 0;
        }
        return Optional.of(line);
    }
}
