// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.table;

import io.freshet.broker.config.TableKeys;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.common.table.TopicTable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps records from retention until they are in their table. What a table has is asked for in the background, so a round of retention goes
 * by what the one before it has asked. Safe for use by many threads.
 */
final class UnpublishedRecords implements RetentionGuard {
    private static final Logger LOG = LoggerFactory.getLogger(UnpublishedRecords.class);

    private final TableTopics topics;
    private final Function<TopicTable, CompletableFuture<Map<Integer, Long>>> publishedOffsets;
    private final Map<String, Known> known = new ConcurrentHashMap<>();

    /** What a table had when it was asked. */
    private record Known(String topicId, Map<Integer, Long> offsets) {}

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
        ask(table.get());
        Known last = known.get(partition.topic());
        return last == null || !last.topicId.equals(table.get().topicId())
                ? 0
                : last.offsets.getOrDefault(partition.partition(), 0L);
    }

    private void ask(TopicTable table) {
        publishedOffsets.apply(table).whenComplete((offsets, error) -> {
            if (error == null) {
                known.put(table.topic(), new Known(table.topicId(), offsets));
            } else {
                LOG.warn(
                        "Retention of {} is paused: cannot read the table's committed offsets ({})",
                        table.topic(),
                        error.getMessage());
            }
        });
    }
}
