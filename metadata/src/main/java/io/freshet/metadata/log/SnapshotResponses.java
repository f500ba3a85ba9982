// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.requests.FetchSnapshotRequest;
import org.apache.kafka.common.requests.FetchSnapshotResponse;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/**
 * Responds to FetchSnapshot requests. Kafka's client validates each request as if it were for position 0, and this class supplies the
 * bytes, from any position. Safe for use by many threads.
 */
final class SnapshotResponses {
    private final RaftEnvironment environment;
    private final TransferRetainingLog log;

    /** Of the snapshot that a broker-only node requested last. */
    private volatile @Nullable BrokerPart brokerPart;

    private record BrokerPart(OffsetAndEpoch id, SnapshotPart part) {}

    SnapshotResponses(RaftEnvironment environment, TransferRetainingLog log) {
        this.environment = environment;
        this.log = log;
    }

    /** @param client passes a request to Kafka's client */
    CompletableFuture<ApiMessage> respond(
            FetchSnapshotRequestData request, Function<ApiMessage, CompletableFuture<ApiMessage>> client) {
        FetchSnapshotRequestData fromStart = request.duplicate();
        fromStart.topics().forEach(topic -> topic.partitions().forEach(partition -> partition.setPosition(0)));
        return client.apply(fromStart).thenApply(response -> {
            FetchSnapshotResponseData data = (FetchSnapshotResponseData) response;
            // With an error, Kafka's client leaves the records null, which cannot be serialized.
            data.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> partition.setUnalignedRecords(MemoryRecords.EMPTY)));
            FetchSnapshotResponse.forTopicPartition(data, Topic.CLUSTER_METADATA_TOPIC_PARTITION)
                    .filter(partition -> partition.errorCode() == Errors.NONE.code())
                    .ifPresent(partition -> fill(request, partition));
            return response;
        });
    }

    private void fill(FetchSnapshotRequestData request, FetchSnapshotResponseData.PartitionSnapshot response) {
        long position = FetchSnapshotRequest.forTopicPartition(request, Topic.CLUSTER_METADATA_TOPIC_PARTITION)
                .orElseThrow()
                .position();
        OffsetAndEpoch id = new OffsetAndEpoch(
                response.snapshotId().endOffset(), response.snapshotId().epoch());
        Optional<SnapshotSource> opened = environment.openSnapshot(id);
        if (opened.isEmpty()) {
            fail(response, Errors.SNAPSHOT_NOT_FOUND);
            return;
        }
        try (SnapshotSource source = opened.get()) {
            SnapshotPart part = BrokerOnlyChannel.isMarked(request) ? ofBroker(id, source) : SnapshotPart.whole(source);
            if (position < 0 || position >= part.sizeBytes()) {
                fail(response, Errors.POSITION_OUT_OF_RANGE);
                return;
            }
            log.onChunk(request.replicaId(), id, position);
            int maxBytes = Math.min(request.maxBytes(), KafkaRaftClient.MAX_BATCH_SIZE_BYTES);
            response.setSize(part.sizeBytes())
                    .setPosition(position)
                    .setUnalignedRecords(new UnalignedMemoryRecords(part.read(source, position, maxBytes)));
        }
    }

    private SnapshotPart ofBroker(OffsetAndEpoch id, SnapshotSource source) {
        BrokerPart known = brokerPart;
        if (known == null || !known.id.equals(id)) {
            known = new BrokerPart(id, SnapshotPart.ofBroker(source));
            brokerPart = known;
        }
        return known.part;
    }

    private static void fail(FetchSnapshotResponseData.PartitionSnapshot response, Errors error) {
        response.setErrorCode(error.code())
                .setSnapshotId(new FetchSnapshotResponseData.SnapshotId())
                .setSize(0);
    }
}
