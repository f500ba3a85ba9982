// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A partition with too many producers for a trailer recognizes their retries after its leader has changed. */
@Timeout(240)
class ManyProducersIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int PRODUCERS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> SETTINGS = Map.of(
            "balance.enabled", "false",
            "undo.retention.ms", "0",
            "storage.upload.bytes", "65536",
            "wal.s3.puts.per.second", "100");

    @TempDir
    Path directory;

    /** The offsets of each producer's batches, by sequence number. */
    private final List<List<Long>> offsets = new ArrayList<>();

    private long endOffset;

    @Test
    void retriesAreDuplicatesAfterMovesAndTrims() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(directory, 2, SETTINGS)) {
            brokers.createTopic(PARTITION.topic(), 1, 1);
            try (DirectConnection first = connect(brokers, 1);
                    DirectConnection second = connect(brokers, 2)) {
                for (int producer = 0; producer < PRODUCERS; producer++) {
                    offsets.add(new ArrayList<>());
                    write(first, producer, 1);
                }
                writeSegments(first, 45);
                move(brokers, 2);
                assertRetriesAreDuplicates(second);

                writeSegments(second, 8);
                brokers.admin
                        .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(endOffset - 1)))
                        .all()
                        .get();
                move(brokers, 1);
                assertRetriesAreDuplicates(first);
            }
        }
    }

    /** Each batch starts an upload. The first producer writes more batches than a partition remembers. */
    private void writeSegments(DirectConnection leader, int count) {
        for (int i = 0; i < count; i++) {
            write(leader, i % 2 == 0 ? 0 : i, 65536);
        }
    }

    private void write(DirectConnection leader, int producer, int valueBytes) {
        List<Long> written = offsets.get(producer);
        assertThat(send(leader, producer, written.size(), valueBytes)).isEqualTo(endOffset);
        written.add(endOffset++);
    }

    private void assertRetriesAreDuplicates(DirectConnection leader) {
        for (int producer = 0; producer < PRODUCERS; producer++) {
            List<Long> written = offsets.get(producer);
            for (int sequence = Math.max(0, written.size() - 5); sequence < written.size(); sequence++) {
                assertThat(send(leader, producer, sequence, 1))
                        .as("batch %d of producer %d", sequence, producer)
                        .isEqualTo(written.get(sequence));
            }
        }
    }

    /** Returns the batch's offset. Retries while the leader opens the partition. */
    private static long send(DirectConnection leader, int producer, int sequence, int valueBytes) {
        ProduceRequestData.TopicProduceDataCollection topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(new ProduceRequestData.TopicProduceData()
                .setName(PARTITION.topic())
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.withIdempotentRecords(
                                Compression.NONE,
                                producer,
                                (short) 0,
                                sequence,
                                new SimpleRecord(new byte[valueBytes]))))));
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs((int) TIMEOUT.toMillis())
                .setTopicData(topics);
        ProduceResponseData.PartitionProduceResponse response = await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> ((ProduceResponseData) leader.sendRequest(ApiKeys.PRODUCE, (short) 9, request))
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .get(0),
                        result -> result.errorCode() != Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        return response.baseOffset();
    }

    private static void move(EmbeddedCluster brokers, int leader) throws Exception {
        brokers.reassign(PARTITION.topic(), 0, List.of(leader));
        await().atMost(TIMEOUT).until(() -> Map.of(0, leader).equals(brokers.leaders(PARTITION.topic())));
    }

    private static DirectConnection connect(EmbeddedCluster brokers, int id) throws Exception {
        Node node = brokers.admin.describeCluster().nodes().get().stream()
                .filter(each -> each.id() == id)
                .findFirst()
                .orElseThrow();
        return new DirectConnection(node.host() + ":" + node.port(), TIMEOUT);
    }
}
