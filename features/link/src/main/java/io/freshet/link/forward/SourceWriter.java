// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.produce.ForwardedWrite;
import io.freshet.link.source.SourceChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Sends batches to the leaders at one source, with acks=all. Kafka processes one request of a connection at a time, so there are a few
 * connections to each broker, and batches that wait for one share a request. Callers send one batch per partition at a time.
 * Thread-safe.
 */
final class SourceWriter implements AutoCloseable {
    private static final int CONNECTIONS_PER_BROKER = 4;
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    /** Below the channel's timeout, so that the source reports which partitions were late. */
    private static final int TIMEOUT_MS = 25_000;

    /** That of Kafka 2.1, the first that accepts all codecs. */
    private static final short OLDEST_VERSION = 7;

    private static final short LAST_TOPIC_NAME_VERSION = 12;
    private static final short TOPIC_ID_VERSION = 13;

    private final SourceChannel channel;

    /** Guarded by this, including the values. */
    private final Map<Node, Broker> brokers = new HashMap<>();

    private record Broker(ArrayDeque<Entry> waiting, BitSet busyConnections) {}

    private record Entry(ForwardedWrite write, Uuid topicId, CompletableFuture<Outcome> outcome) {
        TopicPartition partition() {
            return write.log().id().topicPartition();
        }
    }

    SourceWriter(SourceChannel channel) {
        this.channel = channel;
    }

    /** @param sourceTopicId empty if unknown */
    CompletableFuture<Outcome> send(ForwardedWrite write, String sourceTopicId) {
        TopicPartition partition = write.log().id().topicPartition();
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        channel.leader(partition).whenComplete((leader, error) -> {
            if (error != null) {
                outcome.complete(Outcome.of(error, false));
            } else if (isAnotherTopic(leader.topicId(), sourceTopicId)) {
                outcome.complete(Outcome.notWritten("Topic " + partition.topic()
                        + " was deleted and created again at the source; see freshet link status"));
            } else {
                synchronized (this) {
                    brokers.computeIfAbsent(leader.node(), node -> new Broker(new ArrayDeque<>(), new BitSet()))
                            .waiting
                            .add(new Entry(write, leader.topicId(), outcome));
                }
                sendWaiting(leader.node());
            }
        });
        return outcome;
    }

    private static boolean isAnotherTopic(Uuid actual, String expected) {
        return !expected.isEmpty()
                && !actual.equals(Uuid.ZERO_UUID)
                && !actual.toString().equals(expected);
    }

    private void sendWaiting(Node node) {
        while (true) {
            List<Entry> entries = new ArrayList<>();
            Broker broker;
            int connection;
            synchronized (this) {
                broker = brokers.get(node);
                if (broker == null || broker.waiting.isEmpty()) {
                    return;
                }
                connection = broker.busyConnections.nextClearBit(0);
                if (connection == CONNECTIONS_PER_BROKER) {
                    return;
                }
                broker.busyConnections.set(connection);
                for (long bytes = 0; bytes < MAX_REQUEST_BYTES && !broker.waiting.isEmpty(); ) {
                    Entry entry = broker.waiting.remove();
                    entries.add(entry);
                    bytes += entry.write.records().sizeInBytes();
                }
            }
            request(node, connection, entries).whenComplete((done, error) -> {
                synchronized (this) {
                    broker.busyConnections.clear(connection);
                }
                sendWaiting(node);
            });
        }
    }

    private CompletableFuture<?> request(Node node, int connection, List<Entry> all) {
        List<Entry> entries = all.stream().filter(SourceWriter::isSendable).toList();
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(entries);
        }
        return channel.send(node, connection, builder(entries))
                .thenAccept(response -> complete(entries, (ProduceResponse) response.responseBody()))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        entries.forEach(entry -> complete(entry, Outcome.of(error, true)));
                    }
                });
    }

    /** The write may have waited for long since its turn came. */
    private static boolean isSendable(Entry entry) {
        try {
            entry.write.requireSendable().run();
            return true;
        } catch (RuntimeException e) {
            entry.outcome.complete(new Outcome.Failed(KafkaErrors.recordExceptionOf(e), false));
            return false;
        }
    }

    private static ProduceRequest.Builder builder(List<Entry> entries) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        for (Entry entry : entries) {
            TopicProduceData topic = data.topicData().find(entry.partition().topic(), entry.topicId);
            if (topic == null) {
                topic = new TopicProduceData()
                        .setName(entry.partition().topic())
                        .setTopicId(entry.topicId);
                data.topicData().add(topic);
            }
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(entry.partition().partition())
                            .setRecords(entry.write.records()));
        }
        boolean hasIds = entries.stream().noneMatch(entry -> entry.topicId.equals(Uuid.ZERO_UUID));
        return new ProduceRequest.Builder(OLDEST_VERSION, hasIds ? TOPIC_ID_VERSION : LAST_TOPIC_NAME_VERSION, data);
    }

    private void complete(List<Entry> entries, ProduceResponse response) {
        Map<Uuid, String> names = new HashMap<>();
        entries.forEach(entry -> names.put(entry.topicId, entry.partition().topic()));
        Map<TopicPartition, PartitionProduceResponse> results = new HashMap<>();
        for (TopicProduceResponse topic : response.data().responses()) {
            String name = topic.topicId().equals(Uuid.ZERO_UUID) ? topic.name() : names.get(topic.topicId());
            topic.partitionResponses().forEach(result -> results.put(new TopicPartition(name, result.index()), result));
        }
        for (Entry entry : entries) {
            PartitionProduceResponse result = results.get(entry.partition());
            complete(
                    entry,
                    result == null
                            ? Outcome.of(new IllegalStateException("Its response omits " + entry.partition()), true)
                            : Outcome.of(result, entry.write.records()));
        }
    }

    private void complete(Entry entry, Outcome outcome) {
        if (outcome instanceof Outcome.Failed) {
            channel.invalidate(entry.partition().topic());
        }
        entry.outcome.complete(outcome);
    }

    @Override
    public void close() {
        channel.close();
    }
}
