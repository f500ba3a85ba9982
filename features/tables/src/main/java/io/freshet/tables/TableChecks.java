// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TopicTable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a schema against any number of tables. If they take longer than a request may, its retry continues the check. Thread-safe. */
final class TableChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TableChecks.class);
    private static final Duration RETRY_WITHIN = Duration.ofMinutes(5);

    private final Clock clock;
    private final long timeoutNanos;
    private final Map<Object, Progress> unfinished = new ConcurrentHashMap<>();

    private record Progress(Set<TopicTable> passed, long atNanos) {}

    TableChecks(Clock clock, Duration timeout) {
        this.clock = clock;
        this.timeoutNanos = timeout.toNanos();
    }

    /**
     * Returns the first rejection. Fails with UNAVAILABLE if it is still progressing at the timeout. Tables that cannot be read reject
     * nothing, so that producers do not depend on the table catalog.
     *
     * @param schema is equal for a request and its retries
     * @param check receives a table and the remaining time
     */
    Optional<String> rejection(
            Object schema, List<TopicTable> tables, BiFunction<TopicTable, Duration, Optional<String>> check) {
        long startNanos = clock.nanoTime();
        unfinished.values().removeIf(progress -> startNanos - progress.atNanos > RETRY_WITHIN.toNanos());
        Progress earlier = unfinished.remove(schema);
        Set<TopicTable> passed = earlier == null ? new HashSet<>() : earlier.passed;
        long progressNanos = startNanos;
        for (TopicTable table : tables) {
            long leftNanos = timeoutNanos - (clock.nanoTime() - startNanos);
            if (leftNanos <= 0 || passed.contains(table)) {
                continue;
            }
            try {
                Optional<String> reason = check.apply(table, Duration.ofNanos(leftNanos));
                if (reason.isPresent()) {
                    return Optional.of("The table " + table.tableName() + " of topic " + table.topic()
                            + " cannot take records of this schema. " + reason.get());
                }
                passed.add(table);
                progressNanos = clock.nanoTime();
            } catch (FreshetException e) {
                LOG.warn("A schema for topic {} was not checked against its table: {}", table.topic(), e.getMessage());
            }
        }
        if (passed.containsAll(tables)) {
            return Optional.empty();
        }
        String checked = "checked against " + passed.size() + " of " + tables.size() + " tables";
        if (progressNanos - startNanos > timeoutNanos / 2) {
            unfinished.put(schema, new Progress(passed, progressNanos));
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The schema was " + checked + "; a retry continues the check");
        }
        LOG.warn("A schema was accepted after it was {}; check the table catalog", checked);
        return Optional.empty();
    }
}
