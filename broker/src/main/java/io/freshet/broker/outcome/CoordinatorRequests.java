// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import io.freshet.broker.coordinator.LeaseGate;
import io.freshet.protocol.KafkaRequest;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.share.SharePartitionKey;
import org.jspecify.annotations.Nullable;

/** Attributes requests to coordinators. */
final class CoordinatorRequests {
    private CoordinatorRequests() {}

    /** The internal topic of the coordinator that the request is for; null if it is for none. */
    static @Nullable String topicOf(KafkaRequest request) {
        if (request.body() instanceof FindCoordinatorRequest find) {
            byte type = find.data().keyType();
            if (type == CoordinatorType.GROUP.id()) {
                return Topic.GROUP_METADATA_TOPIC_NAME;
            }
            return type == CoordinatorType.SHARE.id()
                    ? Topic.SHARE_GROUP_STATE_TOPIC_NAME
                    : Topic.TRANSACTION_STATE_TOPIC_NAME;
        }
        return request.body() instanceof InitProducerIdRequest
                ? Topic.TRANSACTION_STATE_TOPIC_NAME
                : LeaseGate.coordinatorTopic(request);
    }

    /** One for each group, transactional ID or share partition, or a single one without a partition. */
    static List<Operation> operations(AbstractRequest request, String topicName, MetadataImage image) {
        TopicImage topic = image.topics().getTopic(topicName);
        List<String> keys = keys(request).toList();
        if (topic == null || keys.isEmpty()) {
            return List.of(operation(request, topicName, Operation.NO_PARTITION, 0));
        }
        return keys.stream()
                .map(key -> operation(
                        request,
                        topicName,
                        Utils.abs(key.hashCode()) % topic.partitions().size(),
                        key.hashCode()))
                .toList();
    }

    private static Operation operation(AbstractRequest request, String topic, int partition, int scope) {
        return new Operation(new TopicPartition(topic, partition), request.apiKey(), true, Operation.NO_OFFSET, scope);
    }

    private static Stream<String> keys(AbstractRequest request) {
        return switch (request.apiKey()) {
            case OFFSET_COMMIT ->
                Stream.ofNullable(((OffsetCommitRequest) request).data().groupId());
            case TXN_OFFSET_COMMIT ->
                Stream.ofNullable(((TxnOffsetCommitRequest) request).data().groupId());
            case JOIN_GROUP ->
                Stream.ofNullable(((JoinGroupRequest) request).data().groupId());
            case SYNC_GROUP ->
                Stream.ofNullable(((SyncGroupRequest) request).data().groupId());
            case HEARTBEAT ->
                Stream.ofNullable(((HeartbeatRequest) request).data().groupId());
            case CONSUMER_GROUP_HEARTBEAT ->
                Stream.ofNullable(
                        ((ConsumerGroupHeartbeatRequest) request).data().groupId());
            case STREAMS_GROUP_HEARTBEAT ->
                Stream.ofNullable(
                        ((StreamsGroupHeartbeatRequest) request).data().groupId());
            case SHARE_GROUP_HEARTBEAT ->
                Stream.ofNullable(((ShareGroupHeartbeatRequest) request).data().groupId());
            case INIT_PRODUCER_ID ->
                Stream.ofNullable(((InitProducerIdRequest) request).data().transactionalId());
            case ADD_OFFSETS_TO_TXN ->
                Stream.ofNullable(((AddOffsetsToTxnRequest) request).data().transactionalId());
            case END_TXN -> Stream.ofNullable(((EndTxnRequest) request).data().transactionalId());
            case OFFSET_FETCH ->
                ((OffsetFetchRequest) request).groups().stream().map(group -> group.groupId());
            case DESCRIBE_GROUPS -> ((DescribeGroupsRequest) request).data().groups().stream();
            case CONSUMER_GROUP_DESCRIBE -> ((ConsumerGroupDescribeRequest) request).data().groupIds().stream();
            case ADD_PARTITIONS_TO_TXN -> keys(((AddPartitionsToTxnRequest) request).data());
            case READ_SHARE_GROUP_STATE -> keys(((ReadShareGroupStateRequest) request).data());
            case WRITE_SHARE_GROUP_STATE -> keys(((WriteShareGroupStateRequest) request).data());
            case INITIALIZE_SHARE_GROUP_STATE -> keys(((InitializeShareGroupStateRequest) request).data());
            default -> Stream.empty();
        };
    }

    private static Stream<String> keys(AddPartitionsToTxnRequestData data) {
        return data.transactions().isEmpty()
                ? Stream.ofNullable(data.v3AndBelowTransactionalId())
                : data.transactions().stream().map(transaction -> transaction.transactionalId());
    }

    private static Stream<String> keys(ReadShareGroupStateRequestData data) {
        return data.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> SharePartitionKey.asCoordinatorKey(
                                data.groupId(), topic.topicId(), partition.partition())));
    }

    private static Stream<String> keys(WriteShareGroupStateRequestData data) {
        return data.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> SharePartitionKey.asCoordinatorKey(
                                data.groupId(), topic.topicId(), partition.partition())));
    }

    private static Stream<String> keys(InitializeShareGroupStateRequestData data) {
        return data.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> SharePartitionKey.asCoordinatorKey(
                                data.groupId(), topic.topicId(), partition.partition())));
    }
}
