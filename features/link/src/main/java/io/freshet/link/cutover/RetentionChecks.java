// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The records that retention deletes after a switch, although the source has them. Kafka deletes only whole segments, and this cluster
 * deletes batches. It blocks.
 */
record RetentionChecks(SourceReader source, ClusterReader local, long nowMs) {
    /** The offsets from {@code start} to {@code end}, exclusive, and the setting that deletes them. */
    private record Excess(long start, long end, String key) {}

    /** The findings of the gate {@code history}: the groups that have not read those records. */
    List<String> findings(List<String> topics, Set<TopicPartition> partitions) {
        Map<TopicPartition, Excess> excess = excess(topics, partitions);
        List<String> found = new ArrayList<>();
        if (!excess.isEmpty()) {
            local.groupOffsets()
                    .forEach((group, offsets) -> offsets.forEach((partition, offset) -> {
                        Excess deleted = excess.get(partition);
                        if (deleted != null && offset != null && offset.offset() < deleted.end) {
                            found.add(
                                    "Group " + group + " has not read about "
                                            + (deleted.end - Math.max(deleted.start, offset.offset())) + " records of "
                                            + partition + " that " + deleted.key
                                            + " deletes after the switch, although the source still has them. Let it catch up, or raise that setting at the source.");
                        }
                    }));
        }
        return found.stream().sorted().toList();
    }

    List<String> warnings(List<String> topics, Set<TopicPartition> partitions) {
        Set<TopicPartition> affected = excess(topics, partitions).keySet();
        return affected.isEmpty()
                ? List.of()
                : List.of(
                        "The source keeps records of " + MessageSummaries.list(affected)
                                + " beyond their retention, because it deletes only whole segments. This cluster deletes them after the switch. If consumers need them, first raise retention.ms or retention.bytes at the source.");
    }

    private Map<TopicPartition, Excess> excess(List<String> topics, Set<TopicPartition> partitions) {
        Map<String, Config> configs = local.configs(topics);
        Map<TopicPartition, Long> starts =
                source.offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Long> ends =
                source.offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Long> times = new HashMap<>();
        Map<TopicPartition, Long> limits = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Config config = Objects.requireNonNull(configs.get(partition.topic()));
            if (config.get("cleanup.policy").value().contains("delete")
                    && !Objects.equals(starts.get(partition), ends.get(partition))) {
                times.put(partition, Long.parseLong(config.get("retention.ms").value()));
                limits.put(
                        partition, Long.parseLong(config.get("retention.bytes").value()));
            }
        }
        times.values().removeIf(ms -> ms < 0 || ms > nowMs);
        times.replaceAll((_, ms) -> nowMs - ms);
        limits.values().removeIf(bytes -> bytes < 0);
        Map<TopicPartition, Long> firstRetained = source.offsetsAt(times);
        Map<TopicPartition, Long> sizes = limits.isEmpty() ? Map.of() : local.sizes();

        Map<TopicPartition, Excess> excess = new HashMap<>();
        starts.forEach((partition, start) -> {
            long end = ends.getOrDefault(partition, start);
            long byTime = times.containsKey(partition) ? firstRetained.getOrDefault(partition, end) : start;
            double kept = (double) limits.getOrDefault(partition, Long.MAX_VALUE)
                    / Math.max(1, sizes.getOrDefault(partition, 0L));
            long bySize = kept >= 1 ? start : end - (long) ((end - start) * kept);
            if (Math.max(byTime, bySize) > start) {
                excess.put(
                        partition,
                        new Excess(
                                start,
                                Math.max(byTime, bySize),
                                byTime >= bySize ? "retention.ms" : "retention.bytes"));
            }
        });
        return excess;
    }
}
