// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.DirectConnection;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** An idempotent producer with exact batches and no thread of its own. It retries as the Java client does. Used by one thread. */
final class RawProducer implements AutoCloseable {
    private final Target target;
    private final Ledger ledger;
    private final Map<Integer, DirectConnection> connections = new HashMap<>();
    private final int[] sequences;
    private long producerId = -1;

    private record Batch(List<byte[]> values, MemoryRecords records) {}

    RawProducer(Target target, Ledger ledger) {
        this.target = target;
        this.ledger = ledger;
        sequences = new int[ledger.partitions.size()];
    }

    /** Writes one batch to each of {@code count} consecutive partitions. It finds their leaders by trying each broker. */
    void write(int firstPartition, int count, Plan.Batches shape, SplittableRandom random) throws Exception {
        target.waits().during("producer of " + ledger.topic, () -> deliver(firstPartition, count, shape, random));
    }

    private void deliver(int firstPartition, int count, Plan.Batches shape, SplittableRandom random) throws Exception {
        long deadlineMs = Tasks.nowMs() + Target.TIMEOUT.toMillis();
        if (producerId < 0) {
            var request = new InitProducerIdRequestData().setTransactionalId(null);
            producerId = target.await(Target.TIMEOUT)
                    .until(
                            () -> (InitProducerIdResponseData) send(0, ApiKeys.INIT_PRODUCER_ID, 4, request),
                            response -> response.errorCode() == 0)
                    .producerId();
        }
        Map<Integer, Batch> pending = new HashMap<>();
        for (int i = 0; i < count; i++) {
            int partition = (firstPartition + i) % sequences.length;
            pending.put(partition, batch(partition, shape, random));
        }
        for (int attempt = 0; !pending.isEmpty(); attempt++) {
            if (Tasks.nowMs() > deadlineMs) {
                throw new TimeoutException(pending.size() + " batches for " + ledger.topic + " were not acknowledged");
            }
            TimeUnit.MILLISECONDS.sleep(attempt < target.brokers().size() ? 0 : 100); // paces the retries
            int broker = attempt % target.brokers().size();
            try {
                produce(broker, pending);
            } catch (IOException e) {
                Utils.closeQuietly(connections.remove(broker), "connection");
            }
        }
    }

    private Batch batch(int partition, Plan.Batches shape, SplittableRandom random) {
        List<byte[]> values = Stream.generate(() -> Ledger.value(random, shape.recordBytes()))
                .limit(shape.records())
                .toList();
        SimpleRecord[] records = values.stream()
                .map(value -> new SimpleRecord(System.currentTimeMillis(), value))
                .toArray(SimpleRecord[]::new);
        int sequence = sequences[partition];
        sequences[partition] += records.length;
        return new Batch(
                values,
                MemoryRecords.withIdempotentRecords(
                        Compression.of(shape.compression()).build(), producerId, (short) 0, sequence, records));
    }

    private void produce(int broker, Map<Integer, Batch> pending) throws IOException {
        var topic = new ProduceRequestData.TopicProduceData().setName(ledger.topic);
        pending.forEach((partition, batch) -> topic.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(batch.records)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        var response = (ProduceResponseData) send(broker, ApiKeys.PRODUCE, 9, request);
        for (var result : response.responses().iterator().next().partitionResponses()) {
            Errors error = Errors.forCode(result.errorCode());
            if (!(error.exception() instanceof RetriableException)) {
                error.maybeThrow();
                Batch batch = Objects.requireNonNull(pending.remove(result.index()));
                ledger.addBatch(result.index(), batch.records.sizeInBytes());
                for (int i = 0; i < batch.values.size(); i++) {
                    ledger.add(result.index(), result.baseOffset() + i, batch.values.get(i));
                }
            }
        }
    }

    private ApiMessage send(int broker, ApiKeys api, int version, ApiMessage request) throws IOException {
        if (!connections.containsKey(broker)) {
            connections.put(broker, target.connect(broker));
        }
        return connections.get(broker).sendRequest(api, (short) version, request);
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> Utils.closeQuietly(connection, "connection"));
    }
}
