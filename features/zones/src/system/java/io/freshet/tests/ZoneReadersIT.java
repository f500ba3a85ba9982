// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java consumers read through zone readers. Brokers 1, 2 and 3 are in zones a, b and c. */
@Slow.Zones
class ZoneReadersIT {
    private static final TopicPartition S3 = new TopicPartition("s3", 0);
    private static final TopicPartition BLOCK = new TopicPartition("block", 0);
    private static final List<TopicPartition> BOTH = List.of(S3, BLOCK);
    private static final String PADDING = "x".repeat(20_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<String> committed = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();
    private int sent;

    private static final class Reader {
        private final KafkaConsumer<String, String> consumer;
        private final Map<String, List<String>> keysByTopic =
                Map.of("s3", new ArrayList<>(), "block", new ArrayList<>());

        Reader(EmbeddedCluster cluster, String setting, String value) {
            consumer = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            cluster.bootstrap(),
                            "isolation.level",
                            "read_committed",
                            "auto.offset.reset",
                            "none",
                            setting,
                            value),
                    new StringDeserializer(),
                    new StringDeserializer());
            consumer.assign(BOTH);
            BOTH.forEach(partition -> consumer.seek(partition, 0));
        }

        void poll() {
            consumer.poll(Duration.ofMillis(20))
                    .forEach(record ->
                            requireNonNull(keysByTopic.get(record.topic())).add(record.key()));
        }
    }

    @Test
    void consumersReadTailAndHistoryInTheirZoneAndFollowAMove(@TempDir Path directory) throws Exception {
        readInZones(directory, "s3");
    }

    @Test
    void zoneReadersReadTheReplicatedWal(@TempDir Path directory) throws Exception {
        readInZones(directory, "express");
    }

    /** @param lane that of the topic {@link #S3} */
    private void readInZones(Path directory, String lane) throws Exception {
        Map<String, String> settings = Map.of(
                "zone.routing",
                "strict",
                "wal.lanes",
                "block," + lane,
                "wal.lane",
                lane,
                "cache.tail.bytes",
                Long.toString(128 << 20),
                "wal.capacity.bytes",
                Long.toString(32 << 20),
                "balance.enabled",
                "false",
                "transaction.state.log.num.partitions",
                "1",
                "http.listener",
                "127.0.0.1:0");
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 3, settings, LocalZones.parse("a,b,c"));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "writer"),
                        new StringSerializer(),
                        new StringSerializer())) {
            try {
                createTopics(cluster);
                producer.initTransactions();
                readTail(cluster, producer);
                readAcrossAMove(cluster, producer, lane);
                readDeletedRecords(cluster);
            } finally {
                readers.forEach(reader -> reader.consumer.close(CloseOptions.timeout(Duration.ZERO)));
            }
        }
    }

    private static void createTopics(EmbeddedCluster cluster) throws Exception {
        List<NewTopic> topics = BOTH.stream()
                .map(partition -> new NewTopic(partition.topic(), Map.of(0, List.of(1)))
                        .configs(partition.equals(BLOCK) ? Map.of("wal.lane", "block") : Map.of()))
                .toList();
        cluster.admin.createTopics(topics).all().get(30, TimeUnit.SECONDS);
    }

    /** Only the records after the subscriptions are measured, because earlier ones may have been uploaded or lack a third copy. */
    private void readTail(EmbeddedCluster cluster, KafkaProducer<String, String> producer) throws Exception {
        write(producer);
        readers.add(new Reader(cluster, "client.id", "first,freshet_az=b"));
        readers.add(new Reader(cluster, "client.id", "second,freshet_az=b"));
        readers.add(new Reader(cluster, "client.rack", "c"));
        awaitAllRecords();
        double[] tailBefore = {0, 0, tailBytes(cluster, 2), tailBytes(cluster, 3)};
        int sentBefore = sent;
        write(producer);
        awaitAllRecords();

        double topicBytes = (double) sent * PADDING.length();
        double newBytes = (double) (sent - sentBefore) * PADDING.length();
        assertThat(metric(cluster, 1, "freshet_fetch_bytes_total")).isZero();
        assertThat(metric(cluster, 2, "freshet_zone_proxied_bytes_total")).isGreaterThan(4 * topicBytes);
        for (int brokerId : List.of(2, 3)) {
            assertThat(tailBytes(cluster, brokerId) - tailBefore[brokerId])
                    .as("only the block WAL's tail crosses, and only once")
                    .isBetween(newBytes, 1.05 * newBytes);
            assertThat(metric(cluster, brokerId, "freshet_zone_store_reads_total"))
                    .isPositive();
        }
    }

    /** The move uploads the records, so a new consumer reads segments. */
    private void readAcrossAMove(EmbeddedCluster cluster, KafkaProducer<String, String> producer, String lane)
            throws Exception {
        producer.beginTransaction();
        send(producer);
        for (TopicPartition partition : BOTH) {
            cluster.reassign(partition.topic(), 0, List.of(3));
        }
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            readers.forEach(Reader::poll);
            return cluster.leader("s3", 0) == 3 && cluster.leader("block", 0) == 3;
        });
        int sentBefore = sent;
        send(producer);
        producer.abortTransaction();
        write(producer);
        readers.add(new Reader(cluster, "client.rack", "a"));
        awaitAllRecords();

        assertThat(metric(cluster, 1, "freshet_zone_proxied_bytes_total")).isGreaterThan(2.0 * sent * PADDING.length());
        // Once zone b reads from the new leader, broker 1 is the spare, and has no copy of the newest slots.
        int crossingTails = lane.equals("s3") ? 1 : 2;
        assertThat(tailBytes(cluster, 1)).isLessThan(1.05 * crossingTails * (sent - sentBefore) * PADDING.length());
        assertThat(metric(cluster, 2, "freshet_zone_reader_failures_total", "store"))
                .isZero();
    }

    private void readDeletedRecords(EmbeddedCluster cluster) throws Exception {
        cluster.admin
                .deleteRecords(Map.of(S3, RecordsToDelete.beforeOffset(3)))
                .all()
                .get(30, TimeUnit.SECONDS);
        for (Reader reader : List.of(readers.get(0), readers.get(3))) {
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
                reader.consumer.seek(S3, 0);
                assertThatThrownBy(() -> reader.consumer.poll(Duration.ofSeconds(5)))
                        .isInstanceOf(org.apache.kafka.clients.consumer.OffsetOutOfRangeException.class);
            });
        }
    }

    private void write(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        send(producer);
        producer.abortTransaction();
        producer.beginTransaction();
        committed.addAll(send(producer));
        producer.commitTransaction();
    }

    private List<String> send(KafkaProducer<String, String> producer) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            String key = "key-" + sent++;
            keys.add(key);
            BOTH.forEach(partition -> producer.send(new ProducerRecord<>(partition.topic(), key, PADDING)));
        }
        producer.flush();
        return keys;
    }

    private void awaitAllRecords() {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> {
                    readers.forEach(Reader::poll);
                    readers.forEach(
                            reader -> assertThat(reader.keysByTopic.values()).containsOnly(committed));
                });
    }

    private double tailBytes(EmbeddedCluster cluster, int brokerId) throws Exception {
        return metric(cluster, brokerId, "freshet_zone_bytes_total", "tail");
    }

    private double metric(EmbeddedCluster cluster, int brokerId, String name, String... labels) throws Exception {
        URI uri = URI.create(cluster.server(brokerId).httpUrl().orElseThrow()).resolve("/metrics");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith(name) && Arrays.stream(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
