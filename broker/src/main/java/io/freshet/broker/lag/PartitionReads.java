// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Asks partitions for their end and their records, here or at the brokers that lead them.
 *
 * @param listener the one on which brokers reach each other
 * @param local the partitions that this broker leads
 */
record PartitionReads(int nodeId, String listener, MetadataNode metadata, PartitionLogs local, BrokerRequests peers) {
    private static final int LOCAL_READ_BYTES = 64 << 10;

    /** High watermarks or last stable offsets; a partition whose leader does not respond is missing. */
    CompletableFuture<Map<TopicPartition, Long>> endOffsets(
            Collection<TopicPartition> wanted, IsolationLevel isolation) {
        Map<TopicPartition, Long> found = new ConcurrentHashMap<>();
        Map<Integer, Map<TopicPartition, ListOffsetsPartition>> elsewhere = new HashMap<>();
        for (TopicPartition partition : wanted) {
            Optional<? extends PartitionLog> log = local.log(partition);
            if (log.isPresent()) {
                boolean isStable = isolation == IsolationLevel.READ_COMMITTED;
                found.put(
                        partition,
                        isStable ? log.get().lastStableOffset() : log.get().highWatermark());
                continue;
            }
            int leader = leaderOf(partition);
            if (leader >= 0 && leader != nodeId) {
                elsewhere
                        .computeIfAbsent(leader, id -> new HashMap<>())
                        .put(
                                partition,
                                new ListOffsetsPartition()
                                        .setPartitionIndex(partition.partition())
                                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
            }
        }
        List<CompletableFuture<?>> responses = new ArrayList<>();
        elsewhere.forEach((leader, partitions) -> responses.add(queryEnds(leader, partitions, isolation, found)));
        return CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]))
                .handle((all, failure) -> found);
    }

    private CompletableFuture<?> queryEnds(
            int leader,
            Map<TopicPartition, ListOffsetsPartition> wanted,
            IsolationLevel isolation,
            Map<TopicPartition, Long> found) {
        Optional<Node> node = nodeOf(leader);
        if (node.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ListOffsetsRequest.Builder request = ListOffsetsRequest.Builder.forConsumer(false, isolation)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(wanted));
        return peers.send(node.get(), request).thenAccept(response -> {
            for (ListOffsetsTopicResponse topic : ((ListOffsetsResponse) response).topics()) {
                for (ListOffsetsPartitionResponse partition : topic.partitions()) {
                    if (partition.errorCode() == Errors.NONE.code()) {
                        found.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
                    }
                }
            }
        });
    }

    /** Whether a cluster link copies the partition to this broker. Its groups may be ahead of the copy. */
    boolean isLocalCopy(TopicPartition partition) {
        return local.log(partition).orElse(null) instanceof PartitionQueries log && log.sourceEnd() != null;
    }

    /** The log start; what the quorum knows of it if the partition is led elsewhere. */
    long startOffset(TopicIdPartition partition) {
        Optional<? extends PartitionLog> log = local.log(partition.topicPartition());
        if (log.isPresent()) {
            return log.get().logStartOffset();
        }
        OptionalLong stream = metadata.manifests()
                .streamId(partition.topicId(), partition.topicPartition().partition());
        long streamId = stream.orElse(-1);
        return metadata.undo()
                .get(KeptRecords.class, streamId)
                .map(kept -> kept.last().endOffset())
                .or(() -> metadata.manifests().stream(streamId).map(StreamState::startOffset))
                .orElse(0L);
    }

    /** Looks at one batch or more from {@code offset} on; fails if the partition's leader cannot be asked. */
    CompletableFuture<FirstRecord> firstRecord(TopicIdPartition partition, long offset, long endOffset) {
        Optional<? extends PartitionLog> log = local.log(partition.topicPartition());
        if (log.isPresent()) {
            return log.get()
                    .read(offset, LOCAL_READ_BYTES, endOffset, true)
                    .thenApply(read -> lookInto(read, offset, endOffset));
        }
        int leader = leaderOf(partition.topicPartition());
        return nodeOf(leader)
                .map(node -> query(node, partition, offset, endOffset))
                .orElseGet(() -> CompletableFuture.failedFuture(new FreshetException(
                        ErrorKind.UNAVAILABLE, "Partition " + partition + " currently has no leader; retry")));
    }

    private static FirstRecord lookInto(StreamRead read, long offset, long endOffset) {
        try {
            if (read.batches().isEmpty()) {
                return FirstRecord.noneBefore(read.endOffset() > offset ? read.endOffset() : endOffset);
            }
            List<MutableRecordBatch> batches = new ArrayList<>();
            for (SharedBytes bytes : read.batches()) {
                MemoryRecords.readableRecords(bytes.view()).batches().forEach(batches::add);
            }
            return FirstRecord.in(batches, offset);
        } finally {
            read.release();
        }
    }

    private CompletableFuture<FirstRecord> query(Node leader, TopicIdPartition partition, long offset, long endOffset) {
        FetchRequest.PartitionData wanted =
                new FetchRequest.PartitionData(partition.topicId(), offset, 0, 1, Optional.empty());
        FetchRequest.Builder request = FetchRequest.Builder.forConsumer(
                        ApiKeys.FETCH.latestVersion(), 0, 0, Map.of(partition.topicPartition(), wanted))
                .metadata(FetchMetadata.LEGACY)
                .setMaxBytes(1);
        return peers.send(leader, request).thenApply(response -> {
            FetchResponseData data = ((FetchResponse) response).data();
            Errors rejected = Errors.forCode(data.errorCode());
            if (rejected == Errors.NONE && !data.responses().isEmpty()) {
                FetchResponseData.PartitionData result =
                        data.responses().get(0).partitions().get(0);
                rejected = Errors.forCode(result.errorCode());
                if (rejected == Errors.NONE) {
                    MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(result);
                    return records.sizeInBytes() == 0
                            ? FirstRecord.noneBefore(endOffset)
                            : FirstRecord.in(records.batches(), offset);
                }
            }
            throw rejected == Errors.NONE
                    ? new FreshetException(
                            ErrorKind.UNAVAILABLE, leader + " returned no data for " + partition + "; retry")
                    : rejected.exception();
        });
    }

    private int leaderOf(TopicPartition partition) {
        TopicImage topic = metadata.image().topics().getTopic(partition.topic());
        PartitionRegistration known = topic == null ? null : topic.partitions().get(partition.partition());
        return known == null ? -1 : known.leader;
    }

    private Optional<Node> nodeOf(int leader) {
        BrokerRegistration broker = metadata.image().cluster().broker(leader);
        return broker == null || broker.fenced() ? Optional.empty() : broker.node(listener);
    }
}
