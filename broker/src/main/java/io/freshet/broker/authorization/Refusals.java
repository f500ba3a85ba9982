// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.common.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Says which refusals are worth a line in the audit log. A client that is refused asks again and again: the same refusal is told
 * once a minute, with the number of those between. Whoever makes up names gets {@value #MOST_PER_SECOND} lines a second. Safe for use by many threads.
 */
public final class Refusals {
    static final int MOST_PER_SECOND = 50;
    private static final long QUIET_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int REMEMBERED = 1000;

    private final Clock clock;
    private final Map<String, Told> told = new LinkedHashMap<>();
    private long secondBegan;
    private int inThisSecond;
    private long leftOut;

    public Refusals(Clock clock) {
        this.clock = clock;
        this.secondBegan = clock.nanoTime();
    }

    private static final class Told {
        private final long atNs;
        private int again;

        Told(long atNs) {
            this.atNs = atNs;
        }
    }

    /** What to write of {@code refusal} now, if anything. */
    public synchronized Optional<String> tell(String refusal) {
        long now = clock.nanoTime();
        Told before = told.get(refusal);
        if (before != null && now - before.atNs < QUIET_NS) {
            before.again++;
            return Optional.empty();
        }
        if (now - secondBegan >= SECOND_NS) {
            secondBegan = now;
            inThisSecond = 0;
        }
        if (inThisSecond >= MOST_PER_SECOND) {
            leftOut++;
            return Optional.empty();
        }
        inThisSecond++;
        told.remove(refusal);
        told.put(refusal, new Told(now));
        if (told.size() > REMEMBERED) {
            told.remove(told.keySet().iterator().next());
        }
        String line = refusal;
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
