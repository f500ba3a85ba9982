// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 is in zone a, and broker 2 in zone b. */
@LongRun
@Slow.Zones
class HomeZoneST {
    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void tableWritersReadInTheirZoneAndPartitionsMoveToTheirProducer(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("http.listener", "127.0.0.1:0", "table.writer.process", "false");
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 2, settings, LocalZones.parse("a,b"));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrap(), "client.id", "freshet_az=b"),
                        new StringSerializer(),
                        new StringSerializer())) {
            NewTopic topic =
                    new NewTopic(TOPIC, 2, (short) 1).configs(Map.of("table.enable", "true", "table.lag.ms", "10000"));
            cluster.admin.createTopics(List.of(topic)).all().get();
            await().ignoreExceptions().until(() -> cluster.leaders(TOPIC).size() == 2);
            assertThat(cluster.leaders(TOPIC).values()).containsExactlyInAnyOrder(1, 2);

            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
                for (int partition = 0; partition < 2; partition++) {
                    producer.send(new ProducerRecord<>(TOPIC, partition, "key", "x".repeat(10_000)))
                            .get();
                }
                return cluster.leaders(TOPIC).equals(Map.of(0, 2, 1, 2));
            });

            await().atMost(TIMEOUT).until(() -> fetchedBytes(cluster, "freshet_zone_proxied_bytes_total") > 0);
            assertThat(fetchedBytes(cluster, "freshet_zone_bytes_total")).isZero();
            assertThat(get(cluster, 1, "/api/balance")).contains("stay in that zone");
        }
    }

    private static double fetchedBytes(EmbeddedCluster cluster, String metric) throws IOException {
        return (get(cluster, 1, "/metrics") + get(cluster, 2, "/metrics"))
                .lines()
                .filter(line -> line.startsWith(metric + "{") && line.contains("kind=\"fetch\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static String get(EmbeddedCluster cluster, int broker, String path) throws IOException {
        try (InputStream body = URI.create(
                        "http://" + cluster.server(broker).httpAddress().orElseThrow() + path)
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
