// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.link.copy.CopyStatus;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** The findings of the gate {@code history}: the records that only this cluster has, and that a step would delete. It blocks. */
record HistoryChecks(SourceReader source, ClusterReader local) {
    /** A returned topic follows the source's start offsets and configuration again. */
    List<String> beforeReturn(List<String> topics, Set<TopicPartition> partitions) {
        List<String> found = new ArrayList<>();
        Map<TopicPartition, Long> sourceStarts = starts(source, partitions);
        starts(local, partitions)
                .forEach((partition, start) ->
                        reportDeleted(found, partition, start, sourceStarts.getOrDefault(partition, 0L)));
        Map<String, Config> atSource = source.configs(topics);
        local.configs(topics).forEach((topic, config) -> {
            for (String key : List.of("retention.ms", "retention.bytes", "cleanup.policy")) {
                String here = config.get(key).value();
                String there =
                        Objects.requireNonNull(atSource.get(topic)).get(key).value();
                if (keepsLess(key, there, here)) {
                    found.add("Topic " + topic + " has " + key + "=" + here + " here, but would follow the source's "
                            + there + ", which deletes more. Set the same value at the source.");
                }
            }
        });
        return found.stream().sorted().toList();
    }

    private static boolean keepsLess(String key, String there, String here) {
        return key.equals("cleanup.policy")
                ? Stream.of("delete", "compact").anyMatch(policy -> there.contains(policy) && !here.contains(policy))
                // Unsigned, because -1 means no limit.
                : Long.compareUnsigned(Long.parseLong(there), Long.parseLong(here)) < 0;
    }

    List<String> beforeDelete(List<LinkedTopic> topics, LeaderReports reports) {
        List<String> found = new ArrayList<>();
        Clusters.SourceState state = source.state(Commands.names(topics).stream()
                .filter(source.topicNames()::contains)
                .toList());
        Map<TopicPartition, Long> sourceStarts = starts(source, state.ends().keySet());
        Set<String> recreated = topics.stream()
                .filter(topic -> !topic.sourceTopicId().isEmpty()
                        && !topic.sourceTopicId().equals(state.topicIds().get(topic.name())))
                .map(LinkedTopic::name)
                .collect(Collectors.toSet());
        for (TopicPartition partition : reports.partitions()) {
            CopyStatus copy = reports.copies().get(partition);
            if (copy == null) {
                found.add(LeaderReports.silent(partition));
            } else if (recreated.contains(partition.topic())
                    || copy.state() == CopyStatus.State.DIVERGED
                    || copy.endOffset() > state.ends().getOrDefault(partition, 0L)) {
                found.add("The source has deleted, truncated or replaced " + partition
                        + ", so the copy may be the only one. To keep it, run freshet link switch --source-is-lost.");
            } else {
                reportDeleted(
                        found,
                        partition,
                        copy.startOffset(),
                        Math.min(copy.endOffset(), sourceStarts.getOrDefault(partition, 0L)));
            }
        }
        return found.stream().sorted().toList();
    }

    private static Map<TopicPartition, Long> starts(ClusterReader cluster, Set<TopicPartition> partitions) {
        return cluster.offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
    }

    private static void reportDeleted(List<String> found, TopicPartition partition, long startOffset, long endOffset) {
        if (startOffset < endOffset) {
            found.add("Offsets " + startOffset + " to " + (endOffset - 1) + " of " + partition
                    + " would be deleted, and the source no longer has them. Copy them elsewhere if you need them.");
        }
    }
}
