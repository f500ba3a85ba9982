// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.link.digest.SourceBroker.Fetched;
import io.freshet.link.digest.SourceBroker.Offset;
import io.freshet.link.digest.SourceBroker.Position;
import io.freshet.link.digest.SourceBroker.Producers;
import io.freshet.link.digest.SourceBroker.Sequence;
import io.freshet.link.source.SourceChannel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/** A {@link SourceBroker} over the network. After an error, the channel looks up the leaders again. */
public final class RemoteBroker implements SourceBroker {
    /** Later versions of Fetch identify topics by ID. */
    private static final short LAST_VERSION_WITH_NAMES = 12;

    /** Later versions imply the second transaction protocol. */
    private static final short LAST_PRODUCE_VERSION = 11;

    private static final short FIRST_PRODUCE_VERSION = 3;
    private static final short LIST_OFFSETS_VERSION = 7;
    private static final int REPLICATION_TIMEOUT_MS = 20_000;

    private final SourceChannel channel;
    private final Node node;
    private final long timeoutMs;

    public RemoteBroker(SourceChannel channel, Node node, long timeoutMs) {
        this.channel = channel;
        this.node = node;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public Map<TopicPartition, Producers> producers(Collection<TopicPartition> partitions) {
        var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        partitions.stream()
                .collect(Collectors.groupingBy(TopicPartition::topic))
                .forEach((topic, ids) -> request.addTopic(topic)
                        .setPartitionIndexes(
                                ids.stream().map(TopicPartition::partition).toList()));
        Map<TopicPartition, Producers> found = new HashMap<>();
        DescribeProducersResponse response;
        try {
            response = (DescribeProducersResponse) send(request, partitions);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            partitions.forEach(id -> found.put(id, new Producers(Errors.UNSUPPORTED_VERSION, Map.of())));
            return found;
        }
        for (var topic : response.data().topics()) {
            for (var partition : topic.partitions()) {
                Map<Long, Sequence> byId = new HashMap<>();
                for (var producer : partition.activeProducers()) {
                    int next = DefaultRecordBatch.incrementSequence(producer.lastSequence(), 1);
                    byId.put(
                            producer.producerId(),
                            new Sequence(producer.producerId(), (short) producer.producerEpoch(), next));
                }
                found.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        new Producers(error(topic.name(), partition.errorCode()), byId));
            }
        }
        partitions.forEach(id -> found.putIfAbsent(id, new Producers(Errors.UNKNOWN_SERVER_ERROR, Map.of())));
        return found;
    }

    @Override
    public Map<TopicPartition, Offset> offsets(Collection<TopicPartition> partitions, Position position) {
        long timestamp = position == Position.START
                ? ListOffsetsRequest.EARLIEST_TIMESTAMP
                : ListOffsetsRequest.LATEST_TIMESTAMP;
        int replicaId = position == Position.LOG_END
                ? ListOffsetsRequest.DEBUGGING_REPLICA_ID
                : ListOffsetsRequest.CONSUMER_REPLICA_ID;
        Map<TopicPartition, ListOffsetsPartition> wanted = new HashMap<>();
        partitions.forEach(id -> wanted.put(
                id, new ListOffsetsPartition().setPartitionIndex(id.partition()).setTimestamp(timestamp)));
        var request = ListOffsetsRequest.Builder.forReplica(LIST_OFFSETS_VERSION, replicaId)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(wanted));
        Map<TopicPartition, Offset> offsets = new HashMap<>();
        for (var topic : ((ListOffsetsResponse) send(request, partitions)).topics()) {
            for (var partition : topic.partitions()) {
                offsets.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        offset(topic.name(), partition.errorCode(), partition.offset()));
            }
        }
        return complete(offsets, partitions);
    }

    @Override
    public Map<TopicPartition, Fetched> fetch(Map<TopicPartition, Long> offsets, int bytesPerPartition) {
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        offsets.forEach((id, offset) -> wanted.put(
                id, new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, -1, bytesPerPartition, Optional.empty())));
        Map<TopicPartition, Fetched> fetched = new HashMap<>();
        while (!wanted.isEmpty()) {
            // Only the first partition of a request is sure to get a batch that exceeds the limit.
            TopicPartition first = wanted.keySet().iterator().next();
            var request = FetchRequest.Builder.forConsumer(LAST_VERSION_WITH_NAMES, 0, 0, new LinkedHashMap<>(wanted));
            FetchResponse response = (FetchResponse) send(request, wanted.keySet());
            for (var topic : response.data().responses()) {
                for (var partition : topic.partitions()) {
                    TopicPartition id = new TopicPartition(topic.topic(), partition.partitionIndex());
                    Fetched result = fetched(id, partition);
                    if (id.equals(first) || !result.batches().isEmpty() || result.error() != Errors.NONE) {
                        fetched.put(id, result);
                        wanted.remove(id);
                    }
                }
            }
            if (wanted.containsKey(first)) {
                throw new FreshetException(
                        ErrorKind.THROTTLED, "The source returned no records; check the quota of the link's user");
            }
        }
        return fetched;
    }

    private Fetched fetched(TopicPartition id, FetchResponseData.PartitionData partition) {
        List<RecordBatch> batches = new ArrayList<>();
        FetchResponse.recordsOrFail(partition).batches().forEach(batches::add);
        long endOffset = batches.isEmpty()
                ? partition.highWatermark()
                : batches.get(batches.size() - 1).nextOffset();
        return new Fetched(error(id.topic(), partition.errorCode()), batches, endOffset);
    }

    @Override
    public Map<TopicPartition, Offset> produce(
            @Nullable String transactionalId, Map<TopicPartition, MemoryRecords> batches) {
        Map<String, TopicProduceData> topics = new HashMap<>();
        batches.forEach((id, batch) -> topics.computeIfAbsent(id.topic(), name -> new TopicProduceData().setName(name))
                .partitionData()
                .add(new PartitionProduceData().setIndex(id.partition()).setRecords(batch)));
        ProduceRequestData data = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(REPLICATION_TIMEOUT_MS);
        data.topicData().addAll(topics.values());
        var request = new ProduceRequest.Builder(FIRST_PRODUCE_VERSION, LAST_PRODUCE_VERSION, data);
        Map<TopicPartition, Offset> offsets = new HashMap<>();
        for (var topic :
                ((ProduceResponse) send(request, batches.keySet())).data().responses()) {
            for (var partition : topic.partitionResponses()) {
                offsets.put(
                        new TopicPartition(topic.name(), partition.index()),
                        offset(topic.name(), partition.errorCode(), partition.baseOffset()));
            }
        }
        return complete(offsets, batches.keySet());
    }

    private Offset offset(String topic, short errorCode, long value) {
        Errors error = error(topic, errorCode);
        return new Offset(error == Errors.NONE && value < 0 ? Errors.OFFSET_NOT_AVAILABLE : error, value);
    }

    private Errors error(String topic, short code) {
        if (code != Errors.NONE.code()) {
            channel.invalidate(topic);
        }
        return Errors.forCode(code);
    }

    private static Map<TopicPartition, Offset> complete(
            Map<TopicPartition, Offset> offsets, Collection<TopicPartition> partitions) {
        partitions.forEach(id -> offsets.putIfAbsent(id, new Offset(Errors.UNKNOWN_SERVER_ERROR, -1)));
        return offsets;
    }

    private AbstractResponse send(AbstractRequest.Builder<?> request, Collection<TopicPartition> partitions) {
        var response = channel.send(node, 0, request);
        try {
            return Waiting.forResponse(response, timeoutMs, "Broker " + node.id() + " of the source")
                    .responseBody();
        } catch (FreshetException e) {
            response.cancel(false);
            partitions.forEach(id -> channel.invalidate(id.topic()));
            throw e;
        }
    }
}
