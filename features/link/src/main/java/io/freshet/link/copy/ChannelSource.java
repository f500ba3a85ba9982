// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.source.SourceChannel.Leader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** The {@link CopySource} behind a channel. */
record ChannelSource(SourceChannel channel) implements CopySource {
    /** Not the connection of fetches, which wait for records. */
    private static final int CONNECTION = 1;

    private static final int READ_BYTES = 256 << 10;

    @Override
    public CompletableFuture<Leader> leader(TopicPartition partition) {
        return channel.leader(partition);
    }

    @Override
    public Optional<Node> broker(int id) {
        return channel.broker(id);
    }

    @Override
    public void invalidate(String topic) {
        channel.invalidate(topic);
    }

    @Override
    public CompletableFuture<Range> range(TopicPartition partition, Leader leader) {
        return offset(partition, leader, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                .thenCombine(offset(partition, leader, ListOffsetsRequest.LATEST_TIMESTAMP), Range::new);
    }

    @Override
    public CompletableFuture<Records> read(TopicPartition partition, Leader leader, long offset) {
        var wanted = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, offset, FetchRequest.INVALID_LOG_START_OFFSET, READ_BYTES, leader.leaderEpoch());
        var request =
                FetchRequest.Builder.forConsumer(FetchSession.LAST_VERSION_WITH_NAMES, 0, 0, Map.of(partition, wanted));
        return channel.send(leader.node(), CONNECTION, request).thenApply(response -> {
            for (var topic : ((FetchResponse) response.responseBody()).data().responses()) {
                var found = topic.partitions().get(0);
                if (found.errorCode() != Errors.NONE.code()) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "The source returned " + Errors.forCode(found.errorCode()) + "; retrying");
                }
                return FetchResponse.recordsOrFail(found);
            }
            return MemoryRecords.EMPTY;
        });
    }

    private CompletableFuture<Long> offset(TopicPartition partition, Leader leader, long timestamp) {
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName(partition.topic())
                .setPartitions(List.of(new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setCurrentLeaderEpoch(leader.leaderEpoch().orElse(ListOffsetsResponse.UNKNOWN_EPOCH))
                        .setTimestamp(timestamp)));
        ListOffsetsRequest.Builder request = ListOffsetsRequest.Builder.forConsumer(
                        true, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.of(topic));
        return channel.send(leader.node(), CONNECTION, request).thenApply(response -> {
            ListOffsetsPartitionResponse found = ((ListOffsetsResponse) response.responseBody())
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0);
            if (found.errorCode() != Errors.NONE.code() || found.offset() < 0) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The source did not return the partition's offsets (" + Errors.forCode(found.errorCode())
                                + "); retrying");
            }
            return found.offset();
        });
    }
}
