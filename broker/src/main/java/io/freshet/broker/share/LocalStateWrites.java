// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.PartitionStateBatchData;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/**
 * Gives the state of share partitions to their coordinator directly where that is in this broker. Each acknowledgement is such a write, and
 * Kafka's persister would send it through a socket. Safe for use by many threads.
 */
final class LocalStateWrites {
    private final ShareCoordination coordination;

    LocalStateWrites(ShareCoordination coordination) {
        this.coordination = coordination;
    }

    /** Completes when the state is durable; empty if the coordinator is elsewhere or has not taken it. The write may then be repeated. */
    CompletableFuture<Optional<WriteShareGroupStateResult>> write(
            GroupTopicPartitionData<PartitionStateBatchData> state) {
        WriteShareGroupStateRequestData request = new WriteShareGroupStateRequestData().setGroupId(state.groupId());
        for (var topic : state.topicsData()) {
            WriteStateData written = new WriteStateData().setTopicId(topic.topicId());
            for (PartitionStateBatchData partition : topic.partitions()) {
                if (!coordination.isHere(
                        SharePartitionKey.getInstance(state.groupId(), topic.topicId(), partition.partition()))) {
                    return CompletableFuture.completedFuture(Optional.empty());
                }
                written.partitions().add(toRequest(partition));
            }
            request.topics().add(written);
        }
        return coordination
                .coordinator()
                .writeState(ShareStateApis.NO_CONTEXT, request)
                .handle((response, failure) -> Optional.ofNullable(response)
                        .filter(LocalStateWrites::isTaken)
                        .map(WriteShareGroupStateResult::from));
    }

    private static boolean isTaken(WriteShareGroupStateResponseData response) {
        return !response.results().isEmpty()
                && response.results().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
    }

    private static PartitionData toRequest(PartitionStateBatchData partition) {
        return new PartitionData()
                .setPartition(partition.partition())
                .setStateEpoch(partition.stateEpoch())
                .setLeaderEpoch(partition.leaderEpoch())
                .setStartOffset(partition.startOffset())
                .setDeliveryCompleteCount(partition.deliveryCompleteCount())
                .setStateBatches(partition.stateBatches().stream()
                        .map(LocalStateWrites::toRequest)
                        .toList());
    }

    private static StateBatch toRequest(PersisterStateBatch batch) {
        return new StateBatch()
                .setFirstOffset(batch.firstOffset())
                .setLastOffset(batch.lastOffset())
                .setDeliveryState(batch.deliveryState())
                .setDeliveryCount(batch.deliveryCount());
    }
}
