// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.local.LocalZones;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers write one table. Broker 1 commits it from its writer process; the others write in their own JVM. */
@Timeout(400)
@Slow.Tables
class TableWritersIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(150);
    private static final int PARTITIONS = 3;

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private int produced;

    @Test
    void eachLeaderWritesItsPartitionAndTheTableOutlivesAWriter() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(
                        directory,
                        3,
                        Map.of("http.listener", "127.0.0.1:0", "balance.enabled", "false"),
                        Map.of(),
                        LocalZones.NONE,
                        node -> Map.of("table.writer.process", Boolean.toString(node.id() == 1)));
                KafkaProducer<byte[], byte[]> producer = new Clients(cluster.bootstrap()).producer(Map.of())) {
            NewTopic topic = new NewTopic("orders", Map.of(0, List.of(1, 2), 1, List.of(2, 1), 2, List.of(3, 1)))
                    .configs(Map.of(
                            "table.enable", "true",
                            "table.value.format", "json",
                            "table.lag.ms", "500",
                            "table.writers.min", "3"));
            cluster.admin.createTopics(List.of(topic)).all().get(60, TimeUnit.SECONDS);
            String url = cluster.server(2).httpUrl().orElseThrow();

            produceUntilWriters(producer, url, 3);
            awaitVerified(cluster, url);
            assertThat(fileNames())
                    .anyMatch(name -> name.contains("-b1"))
                    .anyMatch(name -> name.contains("-b2"))
                    .anyMatch(name -> name.contains("-b3"));
            assertThat(get(cluster.server(1).httpUrl().orElseThrow() + "/metrics"))
                    .containsPattern("freshet_table_tasks_total.result=.committed.,topic=.orders.. [1-9]");

            produce(producer, "added");
            cluster.stop(3);
            produce(producer, "later");
            awaitVerified(cluster, url);
        }
    }

    private void produce(KafkaProducer<byte[], byte[]> producer, String field) {
        for (int i = 0; i < 10 * PARTITIONS; i++) {
            byte[] value = ("{\"" + field + "\":" + produced++ + "}").getBytes(StandardCharsets.UTF_8);
            producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, value));
        }
        producer.flush();
    }

    private void produceUntilWriters(KafkaProducer<byte[], byte[]> producer, String url, int count) {
        await().atMost(TIMEOUT).until(() -> {
            produce(producer, "id");
            return summary(url).path("writers").asInt() == count;
        });
    }

    private void awaitVerified(EmbeddedCluster cluster, String url) {
        await().atMost(TIMEOUT).until(() -> summary(url).path("rows").asInt() == produced);
        TableReport report = Tables.verify(
                CatalogAddress.of(URI.create(url).getAuthority()),
                TableName.parse("topics.orders"),
                Optional.of(Map.of("bootstrap.servers", cluster.bootstrap())),
                Map.of());
        assertThat(report.findings()).isEmpty();
        assertThat(report.partitions().stream()
                        .mapToLong(PartitionReport::compared)
                        .sum())
                .isEqualTo(produced);
    }

    private List<String> fileNames() {
        return await().ignoreExceptions() // the brokers delete files meanwhile
                .until(
                        () -> {
                            try (Stream<Path> files = Files.walk(directory)) {
                                return files.map(file -> file.getFileName().toString())
                                        .filter(name -> name.endsWith(".parquet"))
                                        .map(name -> name.replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-", ""))
                                        .toList();
                            }
                        },
                        names -> !names.isEmpty());
    }

    private JsonNode summary(String url) throws Exception {
        return new ObjectMapper().readTree(get(url + "/api/tables/orders")).path("summary");
    }

    private String get(String url) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
