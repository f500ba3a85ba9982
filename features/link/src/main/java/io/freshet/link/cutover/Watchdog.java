// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.runtime.Clock;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reverts a switch or a return whose driver has died or stalled. Every broker runs one, on its scheduler. It never blocks. */
final class Watchdog {
    /** Longer than a driver needs to revert its own change. */
    static final long LIMIT_MS = Handover.LIMIT_MS + 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    private final PhaseChanges changes;
    private final Clock clock;

    /** By change ID. They begin when this broker first sees the change, so the clocks of brokers need not agree. */
    private final Map<String, Deadline> deadlines = new HashMap<>();

    private @Nullable Links seen;
    private Map<String, List<LinkedTopic>> holds = Map.of();

    Watchdog(PhaseChanges changes, Clock clock) {
        this.changes = changes;
        this.clock = clock;
    }

    synchronized void check() {
        Links links = changes.current();
        if (!links.equals(seen)) {
            seen = links;
            holds = links.all().stream()
                    .flatMap(link -> links.topicsOf(link.name()).stream())
                    .filter(PhaseChanges::holdsWrites)
                    .collect(Collectors.groupingBy(LinkedTopic::changeId));
            deadlines.keySet().retainAll(holds.keySet());
        }
        holds.forEach((id, topics) -> {
            if (deadlines
                    .computeIfAbsent(id, key -> new Deadline(clock, LIMIT_MS))
                    .isOver()) {
                deadlines.put(id, new Deadline(clock, 1_000)); // until the retry
                revert(links, topics);
            }
        });
    }

    private void revert(Links links, List<LinkedTopic> topics) {
        String names =
                MessageSummaries.list(topics.stream().map(LinkedTopic::name).toList());
        changes.revert(links, topics).whenComplete((reverted, error) -> {
            if (error != null) {
                LOG.warn("Failed to resume writes to the linked topics {}; retrying: {}", names, error.toString());
            } else if (reverted) {
                LOG.warn(
                        "Reverted the topics {}, which were {} for too long; retry the command",
                        names,
                        topics.get(0).phase());
            }
        });
    }
}
