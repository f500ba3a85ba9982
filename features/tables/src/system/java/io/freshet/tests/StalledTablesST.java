// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker's tables while a registry rejects it, a record exhausts the writer's heap, and the writer process is suspended. */
@Slow.Tables
@LongRun
class StalledTablesST {
    @TempDir
    Path directory;

    private String http;
    private Clients clients;

    @Test
    @Timeout(900)
    @Expects("freshet-table-writer.*OutOfMemoryError")
    void theStatusShowsTheReasonAndOtherTablesContinue() throws Exception {
        http = "localhost:" + Ports.free();
        try (FreshetProcess server = FreshetProcess.start(
                directory.resolve("data"),
                Map.of("KAFKA_HEAP_OPTS", "-Xmx256m -XX:MaxDirectMemorySize=256m"),
                "--override=http.listener=" + http)) {
            clients = new Clients(server.bootstrap());
            createTable("healthy", Map.of());
            aRegistryRejectsTheBroker();
            assertThat(Files.readAllLines(server.logFile()))
                    .filteredOn(line -> line.contains("WARN") && line.contains("schema registry"))
                    .hasSize(1);
            aRecordExhaustsTheHeap();
            assertThat(Files.readString(server.logFile())).contains("ran out of memory");
            theWriterIsSuspended(server);
        }
    }

    private void aRegistryRejectsTheBroker() throws Exception {
        AtomicBoolean isAllowed = new AtomicBoolean();
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            byte[] body = new ObjectMapper()
                    .writeValueAsBytes(Map.of(
                            "schema",
                            "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}]}"));
            exchange.sendResponseHeaders(isAllowed.get() ? 200 : 401, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        registry.start();
        try {
            String url = "http://127.0.0.1:" + registry.getAddress().getPort();
            createTable("avro", Map.of("table.value.format", "avro", "table.schema.registry", url));
            send("avro", "\0\0\0\0\1\2");
            awaitStatus("avro", "stalled", "401");
            assertThat(get("/metrics")).contains("freshet_table_stalled{topic=\"avro\"} 1.0");
            send("healthy", "{\"id\":1}");
            awaitRows("healthy", 1);

            isAllowed.set(true);
            awaitRows("avro", 1);
            awaitStatus("avro", "published", "");
        } finally {
            registry.stop(0);
        }
    }

    /** Each empty element becomes a struct with 400 slots. */
    private void aRecordExhaustsTheHeap() throws Exception {
        String wide = IntStream.range(0, 400).mapToObj(i -> "\"f" + i + "\":1").collect(Collectors.joining(","));
        createTable("large", Map.of("table.json.mismatches", "reject"));
        send("large", "{\"id\":1}", "{\"list\":[{" + wide + "}" + ",{}".repeat(300_000) + "]}", "{\"id\":2}");
        send("healthy", "{\"id\":2}");
        awaitRows("healthy", 2);
        awaitRows("large", 2);
        awaitLong().until(() -> page("large").at("/details/deadLetterCount").asInt() == 1);
        awaitStatus("large", "incomplete", "1 record is a dead letter");
    }

    private void theWriterIsSuspended(FreshetProcess server) throws Exception {
        awaitLong()
                .until(() -> server.tableWriter()
                                .flatMap(ProcessHandle::parent)
                                .orElseThrow()
                                .children()
                                .filter(FreshetProcess::isTableWriter)
                                .count()
                        == 1);
        String pid = Long.toString(server.tableWriter().orElseThrow().pid());
        assertThat(new ProcessBuilder("kill", "-STOP", pid).start().waitFor()).isZero();
        send("healthy", "{\"id\":3}");
        awaitStatus("healthy", "stalled", "(PID " + pid + ") does not respond");

        assertThat(new ProcessBuilder("kill", "-CONT", pid).start().waitFor()).isZero();
        awaitRows("healthy", 3);
        awaitStatus("healthy", "published", "");
    }

    private void createTable(String topic, Map<String, String> settings) throws Exception {
        Map<String, String> all =
                new HashMap<>(Map.of("table.enable", "true", "table.value.format", "json", "table.lag.ms", "2000"));
        all.putAll(settings);
        clients.createTopic(topic, 1, all);
    }

    private void send(String topic, String... values) {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }

    private void awaitRows(String topic, int rows) {
        awaitLong().untilAsserted(() -> {
            JsonNode state = page(topic).path("summary");
            assertThat(state.path("rows").asInt()).as(state.toString()).isEqualTo(rows);
        });
    }

    private void awaitStatus(String topic, String status, String reason) throws IOException {
        awaitLong()
                .untilAsserted(() -> assertThat(page(topic).path("summary").toString())
                        .contains("\"status\":\"" + status + "\"", reason));
        System.out.println(page(topic).path("summary"));
    }

    private JsonNode page(String topic) throws IOException {
        return new ObjectMapper().readTree(get("/api/tables/" + topic));
    }

    private String get(String path) throws IOException {
        try (InputStream body = URI.create("http://" + http + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
