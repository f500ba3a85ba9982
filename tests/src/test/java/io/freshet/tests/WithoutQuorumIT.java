// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.server.BrokerServer;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three voters stop, while the remaining brokers continue to serve real clients. */
@Slow.Cluster
@RunsAlone
@Timeout(300)
class WithoutQuorumIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration OUTAGE = Duration.ofSeconds(20);
    private static final List<Integer> SURVIVORS = List.of(1, 4);
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("on-1", 0), new TopicPartition("on-4", 0));

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<String> committed = new ArrayList<>();
    private final List<String> consumed = new ArrayList<>();
    private int rounds;

    @LongRun
    @ParameterizedTest
    @ValueSource(strings = {"s3", "replicated"})
    void producersGroupsAndTransactionsContinue(String lane) throws Exception {
        Map<String, String> settings = Map.of(
                "wal.lanes", lane,
                "wal.lane", lane,
                "http.listener", "127.0.0.1:0",
                "balance.enabled", "false",
                "transaction.state.log.num.partitions", "3",
                "group.initial.rebalance.delay.ms", "0");
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 4, settings);
                KafkaProducer<String, String> plain = producer(cluster, Map.of());
                KafkaProducer<String, String> transactional = producer(cluster, Map.of("transactional.id", "tx"));
                KafkaConsumer<String, String> consumer = consumer(cluster, "group")) {
            for (int id : SURVIVORS) {
                cluster.createTopic("on-" + id, 1, id);
            }
            transactional.initTransactions();
            consumer.subscribe(List.of("on-1", "on-4"));
            round(plain, transactional, consumer);
            cluster.stop(2);
            round(plain, transactional, consumer);
            List<Long> epochs = epochs(cluster.server(1));

            cluster.stop(3);
            long endNs = System.nanoTime() + OUTAGE.toNanos();
            for (int id : SURVIVORS) {
                await().atMost(TIMEOUT)
                        .until(() ->
                                get(cluster.server(id), "/metrics").contains("freshet_membership_lease_extended 1"));
            }
            int before = rounds;
            while (System.nanoTime() - endNs < 0 || rounds < before + 4) {
                round(plain, transactional, consumer);
            }
            System.out.println((rounds - before) + " rounds of writes, transactions and commits without the quorum");
            assertThat(readAll(cluster, "joined-in-the-outage")).containsExactlyInAnyOrderElementsOf(committed);
            for (int id : SURVIVORS) {
                assertThat(get(cluster.server(id), "/readyz")).isEqualTo("ok\n");
                assertThat(get(cluster.server(id), "/metrics")).contains("freshet_membership_lease_held 0");
            }
            assertThat(get(cluster.server(1), "/api/cluster")).contains("without the metadata quorum");

            cluster.start(2);
            round(plain, transactional, consumer);
            for (int id : SURVIVORS) {
                await().atMost(TIMEOUT)
                        .until(() -> get(cluster.server(id), "/metrics").contains("freshet_membership_lease_held 1"));
                assertThat(cluster.server(id).failure()).isNotDone();
            }
            assertThat(epochs(cluster.server(2))).isEqualTo(epochs);

            // The records of the outage survive a move to another broker.
            cluster.stop(4);
            assertThat(readAll(cluster, "joined-afterward")).containsExactlyInAnyOrderElementsOf(committed);
            assertThat(consumer.committed(Set.copyOf(PARTITIONS)).values())
                    .hasSize(2)
                    .allMatch(offset -> offset.metadata().equals("round " + rounds));
        }
    }

    /** The broker cannot distinguish this from a partition in which the other two have replaced it. */
    @Test
    void theLastOfThreeNodesReturnsOldRecordsButNoEndOffset() throws Exception {
        Map<String, String> settings = Map.of(
                "wal.lanes", "replicated",
                "wal.lane", "replicated",
                "http.listener", "127.0.0.1:0",
                "balance.enabled", "false");
        List<TopicPartition> partitions = PARTITIONS.subList(0, 1);
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 3, settings)) {
            cluster.createTopic("on-1", 1, 1);
            try (KafkaProducer<String, String> producer = producer(cluster, Map.of())) {
                committed.addAll(List.of("a", "b", "c"));
                committed.forEach(value -> producer.send(new ProducerRecord<>("on-1", value)));
            }
            FaultErrors.LOST_SESSION.allow();
            cluster.stop(2);
            cluster.stop(3);
            await().atMost(TIMEOUT)
                    .until(() -> get(cluster.server(1), "/metrics").contains("freshet_membership_lease_held 0"));

            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.assign(partitions);
                readInto(consumed, consumer);
                assertThat(consumed).isEqualTo(committed);
                assertThatThrownBy(() -> consumer.endOffsets(partitions, Duration.ofSeconds(1)))
                        .isInstanceOf(TimeoutException.class);
            }
        }
    }

    /** Writes to both partitions without and in a transaction, reads the records, and commits the offsets. Every third transaction aborts. */
    private void round(
            KafkaProducer<String, String> plain,
            KafkaProducer<String, String> transactional,
            KafkaConsumer<String, String> consumer)
            throws Exception {
        boolean commits = ++rounds % 3 != 0;
        transactional.beginTransaction();
        for (TopicPartition partition : PARTITIONS) {
            String value = partition + " " + rounds;
            transactional.send(new ProducerRecord<>(partition.topic(), "transactional " + value));
            plain.send(new ProducerRecord<>(partition.topic(), "plain " + value));
            committed.addAll(commits ? List.of("plain " + value, "transactional " + value) : List.of("plain " + value));
        }
        transactional.flush();
        if (commits) {
            transactional.commitTransaction();
        } else {
            transactional.abortTransaction();
        }
        readInto(consumed, consumer);
        assertThat(consumed).containsExactlyInAnyOrderElementsOf(committed);
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        PARTITIONS.forEach(partition ->
                offsets.put(partition, new OffsetAndMetadata(consumer.position(partition), "round " + rounds)));
        consumer.commitSync(offsets);
    }

    private void readInto(List<String> values, KafkaConsumer<String, String> consumer) {
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            return values.size() >= committed.size();
        });
    }

    private List<String> readAll(EmbeddedCluster cluster, String group) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(cluster, group)) {
            consumer.subscribe(List.of("on-1", "on-4"));
            readInto(values, consumer);
        }
        return values;
    }

    private static List<Long> epochs(BrokerServer server) {
        return SURVIVORS.stream()
                .map(id -> server.image().cluster().broker(id).epoch())
                .toList();
    }

    private static KafkaProducer<String, String> producer(EmbeddedCluster cluster, Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", cluster.bootstrap());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(EmbeddedCluster cluster, String group) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", cluster.bootstrap(),
                        "group.id", group,
                        "enable.auto.commit", "false",
                        "auto.offset.reset", "earliest",
                        "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private String get(BrokerServer server, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.httpUrl().orElseThrow() + path))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
