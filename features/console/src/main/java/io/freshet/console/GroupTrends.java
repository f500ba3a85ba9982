// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.lag.GroupLag;
import io.freshet.common.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/**
 * Detects whether groups are catching up, by comparing their lag with that of up to two minutes ago. Samples are taken only while the
 * console is in use. Thread-safe.
 */
final class GroupTrends {
    private static final long MEMORY_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long MIN_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int KEPT = 12;

    private final Clock clock;
    private final Deque<Seen> seen = new ArrayDeque<>();

    GroupTrends(Clock clock) {
        this.clock = clock;
    }

    private record Seen(long atNs, Map<String, Long> records) {}

    synchronized void take(Collection<NodeReports.Groups> responses) {
        long nowNs = clock.nanoTime();
        Map<String, Long> records = new HashMap<>();
        responses.forEach(response -> response.groups().forEach(group -> records.put(group.group(), group.records())));
        while (!seen.isEmpty() && (seen.size() >= KEPT || nowNs - seen.getFirst().atNs > MEMORY_NS)) {
            seen.removeFirst();
        }
        seen.addLast(new Seen(nowNs, records));
    }

    /** By how many records per second the lag grows; negative while the group catches up, empty until it was seen twice. */
    synchronized OptionalDouble growth(GroupLag group) {
        Seen newest = seen.peekLast();
        if (newest == null) {
            return OptionalDouble.empty();
        }
        Long now = newest.records.get(group.group());
        for (Seen before : seen) {
            Long then = before.records.get(group.group());
            if (now != null && then != null && newest.atNs - before.atNs >= MIN_NS) {
                return OptionalDouble.of((now - then) * 1e9 / (newest.atNs - before.atNs));
            }
        }
        return OptionalDouble.empty();
    }
}
