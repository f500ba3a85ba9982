// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import io.freshet.broker.api.InternalCall;
import io.freshet.broker.api.InternalGroups;
import io.freshet.common.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.Group.GroupType;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Asks this broker's coordinator for its groups, their members and what they have committed. */
record CoordinatedGroups(GroupCoordinator coordinator, Scheduler scheduler) {
    /** The state of a share group is on other brokers, which must not delay the lag of all groups. */
    private static final long SHARE_TIMEOUT_MS = 5_000;

    /**
     * One group and the offsets that it has committed.
     *
     * @param shareLags of a share group, which may have acknowledged records beyond its start offsets
     */
    record Committed(
            ListedGroup group, int members, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> shareLags) {
        /** Estimated for a share group, whose stored start offset does not reflect its latest acknowledgments. */
        long nextOffset(TopicPartition partition, long committedOffset, long endOffset) {
            Long lag = shareLags.get(partition);
            return lag == null ? committedOffset : Math.max(committedOffset, endOffset - lag);
        }
    }

    CompletableFuture<List<Committed>> all() {
        return coordinator
                .listGroups(new InternalCall(ApiKeys.LIST_GROUPS), new ListGroupsRequestData())
                .thenCompose(listed -> {
                    List<ListedGroup> groups = listed.groups().stream()
                            .filter(group -> !InternalGroups.includes(group.groupId()))
                            .toList();
                    return members(groups).thenCompose(members -> withOffsets(groups, members));
                });
    }

    /** Omits a group that was deleted meanwhile, or whose offsets are unavailable. */
    private CompletableFuture<List<Committed>> withOffsets(List<ListedGroup> groups, Map<String, Integer> members) {
        Queue<Committed> found = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] requested = groups.stream()
                .map(group -> withOffsets(group, members.getOrDefault(group.groupId(), (int) GroupLag.UNKNOWN))
                        .thenAccept(found::add))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(requested).handle((all, failure) -> List.copyOf(found));
    }

    private CompletableFuture<Committed> withOffsets(ListedGroup group, int members) {
        if (typeOf(group) != GroupType.SHARE) {
            return offsetsOf(group.groupId()).thenApply(offsets -> new Committed(group, members, offsets, Map.of()));
        }
        CompletableFuture<Committed> result = coordinator
                .describeShareGroupAllOffsets(
                        new InternalCall(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS),
                        new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(group.groupId())
                                .setTopics(null))
                .thenApply(response -> ofShareGroup(group, members, response));
        Scheduler.Cancellable timeout = scheduler.schedule(SHARE_TIMEOUT_MS, () -> result.cancel(false));
        return result.whenComplete((found, failure) -> timeout.cancel());
    }

    private static Committed ofShareGroup(
            ListedGroup group, int members, DescribeShareGroupOffsetsResponseGroup response) {
        Errors.forCode(response.errorCode()).maybeThrow();
        Committed committed = new Committed(group, members, new HashMap<>(), new HashMap<>());
        response.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    if (Topic.isValid(topic.topicName())
                            && partition.errorCode() == Errors.NONE.code()
                            && partition.startOffset() >= 0) {
                        TopicPartition id = new TopicPartition(topic.topicName(), partition.partitionIndex());
                        committed.offsets.put(id, partition.startOffset());
                        if (partition.lag() >= 0) {
                            committed.shareLags.put(id, partition.lag());
                        }
                    }
                }));
        return committed;
    }

    private CompletableFuture<Map<TopicPartition, Long>> offsetsOf(String group) {
        OffsetFetchRequestGroup all =
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        return coordinator
                .fetchOffsets(new InternalCall(ApiKeys.OFFSET_FETCH), all, false)
                .thenApply(CoordinatedGroups::committed);
    }

    private static Map<TopicPartition, Long> committed(OffsetFetchResponseGroup response) {
        if (response.errorCode() != Errors.NONE.code()) {
            throw Errors.forCode(response.errorCode()).exception();
        }
        return response.topics().stream()
                .filter(topic -> Topic.isValid(topic.name())) // the others are deleted topics
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.committedOffset() >= 0)
                        .map(partition -> Map.entry(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.committedOffset())))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private CompletableFuture<Map<String, Integer>> members(List<ListedGroup> groups) {
        Map<String, Integer> counts = new ConcurrentHashMap<>();
        CompletableFuture<?> classic = coordinator
                .describeGroups(new InternalCall(ApiKeys.DESCRIBE_GROUPS), named(groups, GroupType.CLASSIC))
                .thenAccept(described -> described.forEach(
                        group -> counts.put(group.groupId(), group.members().size())));
        CompletableFuture<?> consumer = coordinator
                .consumerGroupDescribe(
                        new InternalCall(ApiKeys.CONSUMER_GROUP_DESCRIBE), named(groups, GroupType.CONSUMER))
                .thenAccept(described -> described.forEach(
                        group -> counts.put(group.groupId(), group.members().size())));
        CompletableFuture<?> share = coordinator
                .shareGroupDescribe(new InternalCall(ApiKeys.SHARE_GROUP_DESCRIBE), named(groups, GroupType.SHARE))
                .thenAccept(described -> described.forEach(
                        group -> counts.put(group.groupId(), group.members().size())));
        CompletableFuture<?> streams = coordinator
                .streamsGroupDescribe(
                        new InternalCall(ApiKeys.STREAMS_GROUP_DESCRIBE), named(groups, GroupType.STREAMS), false)
                .thenAccept(described -> described.forEach(
                        group -> counts.put(group.groupId(), group.members().size())));
        return CompletableFuture.allOf(classic, consumer, share, streams).handle((all, failure) -> counts);
    }

    private static List<String> named(List<ListedGroup> groups, GroupType type) {
        return groups.stream()
                .filter(group -> typeOf(group) == type)
                .map(ListedGroup::groupId)
                .toList();
    }

    private static GroupType typeOf(ListedGroup group) {
        return GroupType.parse(group.groupType());
    }
}
