// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.retention.RetentionGuard;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.TableKeys;
import io.freshet.tables.api.TopicTable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps records from retention and log compaction until they are in their table. The table is read in the background, once for all partitions,
 * so each round uses the offsets that the previous one has requested. Safe for use by many threads.
 */
final class UnpublishedRecords implements RetentionGuard {
    private static final Logger LOG = LoggerFactory.getLogger(UnpublishedRecords.class);

    private final TableTopics topics;
    private final Function<TopicTable, CompletableFuture<Map<Integer, Long>>> publishedOffsets;
    private final Map<String, Known> known = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    /** What a table had when it was asked. */
    private record Known(TopicTable table, Map<Integer, Long> offsets) {}

    /** @param publishedOffsets by partition, the first offset that is not in the table */
    UnpublishedRecords(
            TableTopics topics, Function<TopicTable, CompletableFuture<Map<Integer, Long>>> publishedOffsets) {
        this.topics = topics;
        this.publishedOffsets = publishedOffsets;
    }

    @Override
    public long neededFrom(TopicPartition partition) {
        Optional<TopicTable> table = topics.find(partition.topic());
        if (table.isEmpty() || "false".equals(table.get().settings().get(TableKeys.RETENTION_GUARD))) {
            known.remove(partition.topic());
            return Long.MAX_VALUE;
        }
        query(table.get());
        Known last = known.get(partition.topic());
        return last == null || !last.table.equals(table.get())
                ? 0
                : last.offsets.getOrDefault(partition.partition(), 0L);
    }

    private void query(TopicTable table) {
        if (!inFlight.add(table.topic())) {
            return;
        }
        CompletableFuture.completedFuture(table).thenCompose(publishedOffsets).whenComplete((offsets, error) -> {
            inFlight.remove(table.topic());
            if (error == null) {
                known.put(table.topic(), new Known(table, offsets));
            } else {
                LOG.warn(
                        "Retention and log compaction of {} are paused: cannot read the table's committed offsets ({})",
                        table.topic(),
                        FreshetException.of(error).getMessage());
            }
        });
    }
}
