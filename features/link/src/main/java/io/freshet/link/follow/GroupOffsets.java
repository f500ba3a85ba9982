// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.RetriableException;

/** One group's offsets in both clusters, and the commits that follow from them. Used by one {@link GroupPass}. */
final class GroupOffsets {
    /** The positions that only the source has. Like all that are copied, they have no leader epochs, which differ between clusters. */
    final Map<TopicPartition, OffsetAndMetadata> incoming = new HashMap<>();

    /** The positions that only this cluster has. */
    private final Map<TopicPartition, OffsetAndMetadata> moved = new HashMap<>();

    /** The copied positions that the source no longer has. It expires the offsets of a group that has moved, because the group is empty there. */
    private final Map<TopicPartition, OffsetAndMetadata> expired = new HashMap<>();

    private final Group group;
    private final Set<String> sourceTopics;
    private final Map<TopicPartition, OffsetAndMetadata> source;
    private final Map<TopicPartition, OffsetAndMetadata> local;
    private final Map<TopicPartition, OffsetAndMetadata> baselines;
    private GroupOutcome.Status status = GroupOutcome.Status.COMPARED;
    private String problem = "";

    GroupOffsets(
            Group group,
            Map<TopicPartition, OffsetAndMetadata> source,
            Map<TopicPartition, OffsetAndMetadata> local,
            Map<TopicPartition, OffsetAndMetadata> baselines,
            Predicate<TopicPartition> isFollowed) {
        this.group = group;
        this.sourceTopics = topicsOf(source);
        this.source = new HashMap<>(source);
        this.local = new HashMap<>(local);
        this.baselines = baselines;
        this.source.keySet().removeIf(isFollowed.negate());
        Stream.concat(source.keySet().stream(), local.keySet().stream())
                .distinct()
                .filter(isFollowed)
                .forEach(this::compare);
    }

    private void compare(TopicPartition partition) {
        OffsetAndMetadata there = source.get(partition);
        OffsetAndMetadata here = local.get(partition);
        OffsetAndMetadata stored = baselines.get(partition);
        Baseline baseline = stored == null ? null : Baseline.decode(stored);
        if (here == null) {
            // Kafka's client omits a share partition whose leader is unavailable, which must not rewind a group that
            // has moved.
            if (there == null
                    || (group.isShare()
                            && baseline != null
                            && !baseline.isPending()
                            && baseline.sourceOffset() == there.offset())) {
                ignore(partition);
            } else {
                incoming.put(partition, withoutEpoch(there));
            }
        } else if (there == null ? baseline == null || !baseline.isCopy(here) : there.offset() != here.offset()) {
            if (there != null && baseline != null && baseline.prefersSource(there.offset(), here)) {
                incoming.put(partition, withoutEpoch(there));
            } else {
                moved.put(partition, withoutEpoch(here));
            }
        } else if (there == null && !group.isShare()) {
            expired.put(partition, here);
        }
    }

    private static OffsetAndMetadata withoutEpoch(OffsetAndMetadata committed) {
        return new OffsetAndMetadata(committed.offset(), committed.metadata());
    }

    /** Copies nothing for the partition, and keeps its baseline. */
    void ignore(TopicPartition partition) {
        source.remove(partition);
        incoming.remove(partition);
        moved.remove(partition);
        expired.remove(partition);
    }

    void postpone(TopicPartition partition, String reason) {
        ignore(partition);
        status = GroupOutcome.Status.OUTDATED;
        problem = reason;
    }

    /** The source cannot make a consumer wait for a transaction of this cluster, so a return must not write offsets that one may replace. */
    void postponeUnstable(TopicPartition partition) {
        postpone(
                partition,
                "A transaction has a pending offset for " + partition
                        + ". Stop its producer, and retry when the transaction has ended or timed out.");
    }

    void fail(String reason) {
        status = status == GroupOutcome.Status.OUTDATED ? status : GroupOutcome.Status.UNKNOWN;
        problem = reason;
    }

    /** The link's user needs no permissions for a group that only runs here, and an old source has no group configurations. */
    void notConfigured(FreshetException error) {
        if (!sourceTopics.isEmpty() || error.getCause() instanceof RetriableException) {
            problem =
                    "Failed to copy the share group's configuration, which requires DescribeConfigs on the group at the source: "
                            + error.getMessage();
        }
    }

    void copied() {
        local.putAll(incoming);
        incoming.clear();
    }

    void notCopied(FreshetException error) {
        if (error.getCause() instanceof OffsetMetadataTooLarge) {
            problem = "The metadata of an offset is too large. Raise offset.metadata.max.bytes to the source's value.";
        } else if (!Groups.hasMembers(error)) {
            problem = "Failed to copy the offsets: " + error.getMessage();
        }
    }

    Map<TopicPartition, OffsetAndMetadata> outgoingIn(Set<String> topics) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(moved);
        offsets.putAll(expired);
        offsets.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        offsets.putAll(equalStartsIn(topics));
        return offsets;
    }

    /**
     * A share group keeps acknowledgments beyond its start offset until that offset is written. Equal start offsets may therefore hide a
     * reset in one cluster, whose records the other would skip.
     */
    private Map<TopicPartition, OffsetAndMetadata> equalStartsIn(Set<String> topics) {
        Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>(group.isShare() ? source : Map.of());
        starts.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        starts.entrySet().retainAll(local.entrySet());
        return starts;
    }

    void returned(Map<TopicPartition, OffsetAndMetadata> offsets) {
        source.putAll(offsets);
        moved.keySet().removeAll(offsets.keySet());
    }

    void notReturned(FreshetException error) {
        if (!Groups.hasMembers(error)) {
            problem = "Failed to write the offsets to the source, which requires Read on the group: "
                    + error.getMessage();
        } else if (!moved.isEmpty()) {
            problem = "The source accepts its offsets only while it has no members there. Stop them.";
        }
    }

    Map<TopicPartition, OffsetAndMetadata> changedBaselines() {
        Map<TopicPartition, OffsetAndMetadata> changed = new HashMap<>();
        source.forEach((partition, there) -> changed.put(
                partition,
                Baseline.of(there.offset(), local.get(partition), incoming.containsKey(partition))
                        .encode()));
        changed.entrySet().removeIf(entry -> entry.getValue().equals(baselines.get(entry.getKey())));
        return changed;
    }

    GroupOutcome outcome() {
        List<GroupOutcome.Position> pending = new ArrayList<>();
        incoming.forEach((partition, there) -> pending.add(
                new GroupOutcome.Position(partition.topic(), partition.partition(), there.offset(), there.metadata())));
        return new GroupOutcome(group, status, problem, sourceTopics, pending, topicsOf(moved));
    }

    static Set<String> topicsOf(Map<TopicPartition, ?> offsets) {
        return offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }
}
