// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.offsets;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Handles OffsetForLeaderEpoch, which returns the end offset of a leader epoch. Thread-safe; responds on the calling thread. */
public final class OffsetForLeaderEpochHandler implements RequestHandler {
    private final LedPartitions<PartitionQueries> partitions;
    private final Permissions permissions;

    public OffsetForLeaderEpochHandler(LedPartitions<PartitionQueries> partitions, Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        OffsetsForLeaderEpochRequest body = (OffsetsForLeaderEpochRequest) request.body();
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        Predicate<String> isVisible =
                permissions.shows(request, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                        ? topic -> true
                        : permissions.topics(request, AclOperation.DESCRIBE);
        for (OffsetForLeaderTopic topic : body.data().topics()) {
            OffsetForLeaderTopicResult ofTopic = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            for (OffsetForLeaderPartition partition : topic.partitions()) {
                ofTopic.partitions()
                        .add(isVisible.test(topic.topic()) ? find(topic.topic(), partition) : hidden(partition));
            }
            response.topics().add(ofTopic);
        }
        request.respond(new OffsetsForLeaderEpochResponse(response));
    }

    private static EpochEndOffset hidden(OffsetForLeaderPartition wanted) {
        return new EpochEndOffset()
                .setPartition(wanted.partition())
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private EpochEndOffset find(String topic, OffsetForLeaderPartition wanted) {
        EpochEndOffset response = new EpochEndOffset().setPartition(wanted.partition());
        Optional<Integer> callersEpoch = wanted.currentLeaderEpoch() == RecordBatch.NO_PARTITION_LEADER_EPOCH
                ? Optional.empty()
                : Optional.of(wanted.currentLeaderEpoch());
        try {
            TopicPartition id = new TopicPartition(topic, wanted.partition());
            partitions
                    .require(id, Uuid.ZERO_UUID, callersEpoch)
                    .epochEndOffset(wanted.leaderEpoch())
                    .ifPresent(end -> response.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.endOffset()));
            return response;
        } catch (RuntimeException e) {
            return response.setErrorCode(KafkaErrors.recordCodeOf(e).code());
        }
    }
}
