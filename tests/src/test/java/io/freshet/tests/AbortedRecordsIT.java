// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interleaved transactions of several producers, while their records go from the tail to small objects and from there to larger
 * ones: readers of committed records see exactly those, from every offset.
 */
@Slow.Storage
class AbortedRecordsIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int PRODUCERS = 3;

    @TempDir
    Path directory;

    private final Random random = new Random(18);
    /** What committed transactions wrote, by offset. */
    private final TreeMap<Long, String> expected = new TreeMap<>();

    private EmbeddedServer server;
    private Clients clients;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of(
                        "undo.retention.ms", "0",
                        "storage.upload.interval.ms", "100",
                        "storage.compaction.interval.ms", "200",
                        "transaction.state.log.num.partitions", "1",
                        "offsets.topic.num.partitions", "1"));
        clients = new Clients(server.bootstrap());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void committedRecordsAreAllThatIsSeenFromTailAndObjects() throws Exception {
        clients.createTopic("t", 1, Map.of());
        for (int round = 0; round < 3; round++) {
            write(40);
            check(0);
        }
        writeUntilObjectsAreRewritten();
        check(0);

        server.close();
        start();
        check(0);
        write(20);
        check(0);

        long start = new ArrayList<>(expected.keySet()).get(expected.size() / 3);
        try (Admin admin = clients.admin()) {
            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(start)))
                    .all()
                    .get();
        }
        expected.headMap(start).clear();
        check(start);
        List<Long> offsets = new ArrayList<>(expected.keySet());
        for (int i = 0; i < 10; i++) {
            check(offsets.get(random.nextInt(offsets.size())) + 1);
        }
    }

    private record Written(KafkaProducer<byte[], byte[]> producer, Map<Long, String> records) {}

    /** Completes {@code count} transactions, some of which enclose others, and leaves none open. */
    private void write(int count) throws Exception {
        List<Written> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", "p" + i));
            producer.initTransactions();
            producer.beginTransaction();
            producers.add(new Written(producer, new TreeMap<>()));
        }
        for (int ended = 0; ended < count; ) {
            Written written = producers.get(random.nextInt(PRODUCERS));
            if (written.records.isEmpty() || random.nextInt(4) > 0) {
                String value = ended + "-" + random.nextInt();
                RecordMetadata at = written.producer
                        .send(new ProducerRecord<>("t", 0, null, value.getBytes(StandardCharsets.UTF_8)))
                        .get();
                written.records.put(at.offset(), value);
            } else {
                end(written);
                written.producer.beginTransaction();
                ended++;
            }
        }
        for (Written written : producers) {
            end(written);
            written.producer.close();
        }
    }

    private void end(Written written) {
        if (random.nextBoolean()) {
            written.producer.commitTransaction();
            expected.putAll(written.records);
        } else {
            written.producer.abortTransaction();
        }
        written.records.clear();
    }

    private void check(long from) {
        Map<Long, String> wanted = expected.tailMap(from);
        Awaitility.await("no transaction is open").until(() -> end("read_committed") == end("read_uncommitted"));
        Map<Long, String> read = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, from);
            long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
            while (consumer.position(PARTITION) < end) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    read.put(record.offset(), new String(record.value(), StandardCharsets.UTF_8));
                }
            }
        }
        assertThat(read).isEqualTo(wanted);
    }

    private long end(String isolation) {
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("isolation.level", isolation))) {
            return consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
        }
    }

    /** How many small objects there are follows from the machine's pace; only enough of them are gathered. */
    private void writeUntilObjectsAreRewritten() {
        Awaitility.await("small objects are rewritten")
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    write(3);
                    return server.text("/metrics")
                            .lines()
                            .anyMatch(line -> line.matches("freshet_compaction_objects_written_total [1-9].*"));
                });
    }
}
