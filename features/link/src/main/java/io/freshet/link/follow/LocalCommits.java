// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.api.InternalCall;
import io.freshet.broker.feature.FeatureContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.image.TopicImage;

/**
 * Commits offsets to this broker's coordinator. The admin client commits one group at a time, which takes a WAL write each, so it only
 * handles share groups and errors, such as a moved coordinator. Thread-safe.
 */
record LocalCommits(FeatureContext broker, Groups groups) {
    CompletableFuture<Void> commit(Group group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return (group.isShare() ? CompletableFuture.completedFuture(false) : commitDirectly(group.name(), offsets))
                .thenCompose(isDone ->
                        isDone ? CompletableFuture.<Void>completedFuture(null) : groups.commit(group, offsets));
    }

    /**
     * The partitions for which an unfinished transaction has offsets of the group. A request for all partitions would omit those without a
     * committed offset, and {@link GroupPositions} would make any other request of a client wait for the current pass.
     */
    CompletableFuture<List<TopicPartition>> unstable(String group, Set<String> topics) {
        List<OffsetFetchRequestTopics> wanted = topics.stream()
                .flatMap(name ->
                        Stream.ofNullable(broker.metadata().image().topics().getTopic(name)))
                .map(topic -> new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setPartitionIndexes(List.copyOf(topic.partitions().keySet())))
                .toList();
        var request = new OffsetFetchRequestGroup().setGroupId(group).setTopics(wanted);
        return broker.topics()
                .groups()
                .fetchOffsets(new InternalCall(ApiKeys.OFFSET_FETCH), request, true)
                .thenApply(response -> {
                    Errors.forCode(response.errorCode()).maybeThrow();
                    return response.topics().stream()
                            .flatMap(topic -> topic.partitions().stream()
                                    .filter(partition -> partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code())
                                    .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                            .toList();
                });
    }

    private CompletableFuture<Boolean> commitDirectly(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
        for (var entry : offsets.entrySet()) {
            TopicImage topic =
                    broker.metadata().image().topics().getTopic(entry.getKey().topic());
            if (topic == null) {
                return CompletableFuture.completedFuture(false);
            }
            topics.computeIfAbsent(
                            topic.name(),
                            name -> new OffsetCommitRequestTopic().setName(name).setTopicId(topic.id()))
                    .partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(entry.getKey().partition())
                            .setCommittedOffset(entry.getValue().offset())
                            .setCommittedMetadata(entry.getValue().metadata()));
        }
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
        return broker.topics()
                .groups()
                .commitOffsets(new InternalCall(ApiKeys.OFFSET_COMMIT), request, BufferSupplier.NO_CACHING)
                .handle((response, error) -> error == null
                        && broker.topics().mayServe().getAsBoolean()
                        && response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.errorCode() == Errors.NONE.code()));
    }
}
