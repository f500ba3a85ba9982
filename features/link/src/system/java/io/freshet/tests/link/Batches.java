// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.DirectConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Compares the logs of two clusters through Fetch requests, including control batches and aborted ones. */
public final class Batches {
    /** The latest version of Kafka 2.1. */
    private static final short FETCH_VERSION = 10;

    private static final long FEED_PRODUCER_ID = 1L << 62;

    private Batches() {}

    public record Batch(
            long baseOffset,
            long lastOffset,
            long crc,
            long producerId,
            int baseSequence,
            boolean isControl,
            boolean isTransactional,
            int contentHash) {
        Batch withoutProducer() {
            return new Batch(baseOffset, lastOffset, 0, -1, -1, isControl, false, contentHash);
        }
    }

    /** Waits until both clusters have the same batches at the same offsets. */
    public static void awaitEqual(Admin source, Admin target, String topic) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> assertEqual(source, target, topic));
    }

    /** Fails at the first batch that differs. Where the feed has replaced the producer, the records are compared. */
    public static void assertEqual(Admin source, Admin target, String topic) throws Exception {
        Map<Integer, List<Batch>> expected = of(source, topic);
        Map<Integer, List<Batch>> actual = of(target, topic);
        assertThat(actual.keySet()).as("partitions of %s", topic).isEqualTo(expected.keySet());
        expected.forEach((partition, batches) -> {
            List<Batch> copies = requireNonNull(actual.get(partition));
            for (int i = 0; i < Math.min(batches.size(), copies.size()); i++) {
                Batch theirs = batches.get(i);
                Batch ours = copies.get(i);
                boolean isReplaced = theirs.producerId != ours.producerId
                        && (theirs.producerId == FEED_PRODUCER_ID || ours.isTransactional);
                assertThat(isReplaced ? ours.withoutProducer() : ours)
                        .as("%s-%d", topic, partition)
                        .isEqualTo(isReplaced ? theirs.withoutProducer() : theirs);
            }
            assertThat(copies.size()).as("batches of %s-%d", topic, partition).isEqualTo(batches.size());
        });
    }

    /** All batches from the start offset to the high watermark, by partition. */
    public static Map<Integer, List<Batch>> of(Admin cluster, String topic) throws Exception {
        Map<Integer, List<Batch>> all = new TreeMap<>();
        for (TopicPartitionInfo info : requireNonNull(cluster.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()) {
            TopicPartition partition = new TopicPartition(topic, info.partition());
            long start = cluster.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            all.put(info.partition(), read(info.leader(), partition, start));
        }
        return all;
    }

    private static List<Batch> read(Node leader, TopicPartition partition, long start) throws IOException {
        List<Batch> batches = new ArrayList<>();
        try (DirectConnection connection =
                new DirectConnection(leader.host() + ":" + leader.port(), Duration.ofSeconds(30))) {
            long next = start;
            while (true) {
                long from = next;
                for (RecordBatch batch : FetchResponse.recordsOrFail(fetch(connection, partition, from))
                        .batches()) {
                    batches.add(new Batch(
                            batch.baseOffset(),
                            batch.lastOffset(),
                            batch.checksum(),
                            batch.producerId(),
                            batch.baseSequence(),
                            batch.isControlBatch(),
                            batch.isTransactional(),
                            contentHash(batch)));
                    next = batch.nextOffset();
                }
                if (next == from) {
                    return batches;
                }
            }
        }
    }

    /** Of a marker, only the type counts. */
    private static int contentHash(RecordBatch batch) {
        int hash = 0;
        for (var record : batch) {
            hash = batch.isControlBatch()
                    ? record.key().hashCode()
                    : Objects.hash(
                            hash, record.timestamp(), record.key(), record.value(), Arrays.hashCode(record.headers()));
        }
        return hash;
    }

    private static FetchResponseData.PartitionData fetch(
            DirectConnection connection, TopicPartition partition, long offset) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(partition.partition())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(4 << 20)))));
        FetchResponseData response = (FetchResponseData) connection.sendRequest(ApiKeys.FETCH, FETCH_VERSION, request);
        FetchResponseData.PartitionData data =
                response.responses().get(0).partitions().get(0);
        Errors.forCode(data.errorCode()).maybeThrow();
        return data;
    }
}
