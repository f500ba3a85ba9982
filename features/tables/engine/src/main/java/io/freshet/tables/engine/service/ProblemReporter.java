// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TableProblem;
import io.freshet.tables.api.TableProblems;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the problems of this broker's tables for all brokers to read. Blocks; used by one thread. */
final class ProblemReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemReporter.class);

    /** A table's previous publisher may have written after it lost the table. */
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TableProblems problems;
    private final Clock clock;

    /** By topic ID, what was last stored or found for a table of this broker. */
    private Map<String, Reported> reported = Map.of();

    private long loadedNanos;

    private record Reported(FollowedTopic topic, @Nullable TableProblem problem) {}

    ProblemReporter(TableProblems problems, Clock clock) {
        this.problems = problems;
        this.clock = clock;
        loadedNanos = clock.nanoTime();
    }

    /** After a failure, the next call retries. */
    void report(Collection<FollowedTopic> topics) {
        Map<String, Reported> current = new HashMap<>();
        for (FollowedTopic topic : topics) {
            if (topic.health().isKnown()) {
                current.put(
                        topic.topic().topicId(),
                        new Reported(topic, topic.health().problem().orElse(null)));
            }
        }
        if (current.isEmpty() || (current.equals(reported) && clock.nanoTime() - loadedNanos < RELOAD_NANOS)) {
            return;
        }
        try {
            Map<String, TableProblem> stored = problems.all();
            current.forEach((topicId, wanted) -> {
                if (!wanted.topic.isStopped() && !Objects.equals(stored.get(topicId), wanted.problem)) {
                    problems.set(wanted.topic.topic(), wanted.problem);
                }
            });
            reported = current;
            loadedNanos = clock.nanoTime();
        } catch (RuntimeException e) {
            LOG.debug("Failed to store the status of tables; retrying", e);
        }
    }
}
