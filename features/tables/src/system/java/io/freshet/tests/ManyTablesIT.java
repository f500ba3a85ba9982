// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More tables than one writer slot can serve, so that idle ones skip their rounds. */
@Slow.Tables
class ManyTablesIT {
    private static final List<String> TOPICS =
            IntStream.range(0, 24).mapToObj(i -> "t" + i).toList();

    @TempDir
    Path directory;

    @Test
    void idleTablesResumeForNewRecordsAndForTheEndOfATransaction() throws Exception {
        Map<String, String> settings = Map.of("table.writer.slots", "1", "table.writer.process", "false");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings)) {
            Clients clients = new Clients(server.bootstrap());
            for (String topic : TOPICS) {
                clients.createTopic(
                        topic,
                        2,
                        Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "200"));
            }
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of());
                    KafkaProducer<byte[], byte[]> transactional = clients.producer(Map.of("transactional.id", "a"))) {
                transactional.initTransactions();
                transactional.beginTransaction();
                send(transactional, 1);
                send(producer, 0);
                awaitRows(server, 1);
                send(producer, 0);
                awaitRows(server, 2);
                transactional.commitTransaction();
                awaitRows(server, 3);
            }
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, int partition) {
        TOPICS.forEach(topic -> producer.send(new ProducerRecord<>(topic, partition, null, new byte[] {'a'})));
        producer.flush();
    }

    private static void awaitRows(EmbeddedServer server, int rows) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    Map<String, Integer> found = new TreeMap<>();
                    for (JsonNode state : new ObjectMapper().readTree(server.text("/api/tables"))) {
                        found.put(
                                state.get("topic").asText(), state.path("rows").asInt());
                    }
                    assertThat(found)
                            .hasSameSizeAs(TOPICS)
                            .allSatisfy((topic, count) -> assertThat(count).isEqualTo(rows));
                });
    }
}
