// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.nemesis.ZoneCounters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java producers in three zones write keyed records to partitions in all of them. */
@Slow.Zones
class ZoneRelaysIT {
    private static final String TOPIC = "orders";
    private static final int KEYS = 12;
    private static final String PADDING = " ".repeat(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, List<Integer>> expected = new HashMap<>();
    private final List<Exception> errors = new CopyOnWriteArrayList<>();
    private int count;

    @Test
    void producersStayInTheirZonesAndKeepTheirOrder(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "zone.routing", "strict",
                "zone.relay.linger.ms", "20",
                "http.listener", "127.0.0.1:0",
                "balance.enabled", "false",
                "transaction.state.log.num.partitions", "1");
        try (var cluster = new EmbeddedCluster(directory, 3, settings, LocalZones.parse("a,b,c"))) {
            var replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
            cluster.admin
                    .createTopics(List.of(new NewTopic(TOPIC, replicas)))
                    .all()
                    .get();
            await().atMost(TIMEOUT)
                    .until(() -> IntStream.rangeClosed(1, 3)
                            .allMatch(id -> cluster.server(id).image().topics().getTopic(TOPIC) != null));
            try (var idempotent = producer(cluster, "a", Map.of());
                    var transactional = producer(cluster, "b", Map.of("transactional.id", "tx"));
                    var silent = producer(cluster, "c", Map.of("acks", "0", "enable.idempotence", "false"))) {
                transactional.initTransactions();
                write(silent, "silent", true);
                write(idempotent, "idempotent", true);
                transact(transactional, false);
                transact(transactional, true);
                idempotent.flush();
                silent.flush();
                assertAllWasAppended(cluster); // a move may lose records with acks=0
                assertThat(sum(cluster, "proxied produce")).isGreaterThan(count * PADDING.length() / 2);
                assertThat(sum(cluster, "relay") + sum(cluster, "produce")).isZero();
                await().atMost(TIMEOUT).until(() -> {
                    write(idempotent, "idempotent", true);
                    idempotent.flush();
                    return !relayObjects(directory).isEmpty();
                });

                for (int leader : List.of(1, 3)) { // to the producer's own broker, and away again
                    write(idempotent, "idempotent", true);
                    cluster.reassign(TOPIC, 1, List.of(leader));
                    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
                        idempotent.flush(); // bounds the backlog
                        write(idempotent, "idempotent", true);
                        return cluster.leaders(TOPIC).getOrDefault(1, -1) == leader;
                    });
                    transact(transactional, true);
                }
                idempotent.flush();
                assertThat(sum(cluster, "relay")).isZero();

                setRouting(cluster, "on");
                await().atMost(TIMEOUT).until(() -> {
                    write(idempotent, "idempotent", true);
                    idempotent.flush();
                    return sum(cluster, "relay") > 0;
                });
                transact(transactional, true);
            }
            assertAllWasAppended(cluster);
        }
        assertThat(relayObjects(directory)).isEmpty();
    }

    private static KafkaProducer<String, String> producer(
            EmbeddedCluster cluster, String zone, Map<String, String> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", cluster.bootstrap());
        settings.put("client.id", "freshet_az=" + zone);
        settings.put("batch.size", 1_024); // several requests in flight
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void transact(KafkaProducer<String, String> producer, boolean commits) {
        producer.beginTransaction();
        write(producer, "transactional", commits);
        producer.flush();
        if (commits) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private void write(KafkaProducer<String, String> producer, String name, boolean isVisible) {
        for (int i = 0; i < 5 * KEYS; i++) {
            String key = name + i % KEYS;
            int value = count++;
            if (isVisible) {
                expected.computeIfAbsent(key, unused -> new ArrayList<>()).add(value);
            }
            producer.send(new ProducerRecord<>(TOPIC, key, value + PADDING), (written, error) -> {
                if (error != null) {
                    errors.add(error);
                }
            });
        }
    }

    private void assertAllWasAppended(EmbeddedCluster cluster) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "isolation.level", "read_committed", "fetch.max.wait.ms", 50);
        Map<String, List<Integer>> read = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(i -> new TopicPartition(TOPIC, i))
                    .toList());
            consumer.seekToBeginning(List.of());
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(record -> read.computeIfAbsent(record.key(), unused -> new ArrayList<>())
                                .add(Integer.valueOf(record.value().strip())));
                assertThat(errors).isEmpty();
                assertThat(read).isEqualTo(expected);
            });
        }
    }

    private static void setRouting(EmbeddedCluster cluster, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("zone.routing", value), AlterConfigOp.OpType.SET);
        cluster.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private static long sum(EmbeddedCluster cluster, String kind) throws IOException {
        long bytes = 0;
        for (int id = 1; id <= 3; id++) {
            bytes += ZoneCounters.of(cluster.server(id).httpAddress().orElseThrow())
                    .get(kind);
        }
        return bytes;
    }

    /** Lists names only, because objects disappear meanwhile. */
    private static List<String> relayObjects(Path directory) {
        return Stream.of("1", "2", "3")
                .map(id -> directory.resolve("objects/relay/" + id).toFile().list())
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .toList();
    }
}
