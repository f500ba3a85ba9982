// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends malformed requests for all HTTP routes to a server with a small heap. None may end the process, cause an internal error, or reveal a
 * secret. {@code -Dfreshet.seed} and {@code -Dfreshet.fuzz.rounds} select other and longer runs.
 */
@Timeout(170)
@Slow.Security
class HttpFuzzST {
    private static final String SECRET = "planted-secret";

    private final long seed = Long.getLong("freshet.seed", 20261226);
    private final int rounds = Integer.getInteger("freshet.fuzz.rounds", 15);
    private final HttpRequestFuzzer fuzzer = new HttpRequestFuzzer(seed, "admin:" + SECRET);
    private final List<String> faults = new ArrayList<>();
    private int httpPort;
    private int kafkaPort;

    @TempDir
    Path directory;

    @Test
    void noRequestEndsTheServerOrCausesAnInternalError() throws Exception {
        httpPort = Ports.free();
        kafkaPort = Ports.free();
        try (FreshetProcess server = start()) {
            assertThat(send(fuzzer.request("POST", "/api/topics/orders/records", "", "{}")))
                    .startsWith("HTTP/1.1 200");
            assertThat(send(fuzzer.request("POST", "/iceberg/v1/namespaces", "", "{\"namespace\": [\"shop\"]}")))
                    .startsWith("HTTP/1.1 200");
            String manyValues = "[" + "{},".repeat(1_300_000) + "{}]";
            assertThat(send(fuzzer.request("POST", "/iceberg/v1/tables/rename", "", manyValues)))
                    .startsWith("HTTP/1.1 400");

            readRecordWithMillionsOfHeaders();

            for (int round = 0; round < rounds && server.isAlive(); round++) {
                send(fuzzer.valid("POST", "/iceberg/v1/namespaces/{namespace}/tables"));
                for (HttpRouteRows.Row row : HttpRouteRows.ALL) {
                    for (int i = row.methods().contains("POST") ? 3 : 1; i > 0; i--) {
                        send(fuzzer.next(row));
                    }
                }
            }

            String log = Files.readString(server.logFile());
            assertThat(faults)
                    .as(
                            "seed %d; %s",
                            seed,
                            log.lines()
                                    .filter(line -> line.matches("\\S+(Exception|Error)\\b.*"))
                                    .distinct()
                                    .toList())
                    .isEmpty();
            assertThat(log).doesNotContain(SECRET, "OutOfMemoryError", "StackOverflowError", "Failed to respond");
            assertThat(send(fuzzer.request("GET", "/readyz", "", ""))).startsWith("HTTP/1.1 200");
        }
    }

    /** Compressed, it takes a few kilobytes; as objects, more than the heap. */
    private void readRecordWithMillionsOfHeaders() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + kafkaPort,
                "compression.type",
                "zstd",
                "max.request.size",
                16 << 20);
        List<Header> headers = Collections.nCopies(5_000_000, new RecordHeader("", null));
        long timestampMs;
        try (Producer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            timestampMs = producer.send(new ProducerRecord<>("headers", 0, (byte[]) null, new byte[1], headers))
                    .get()
                    .timestamp();
        }
        assertThat(send(fuzzer.request("GET", "/api/topics/headers/records", "", "")))
                .contains("\"omittedHeaders\":4999000");
        TopicPartition partition = new TopicPartition("headers", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort))) {
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(timestampMs)))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isZero();
        }
    }

    private FreshetProcess start() throws IOException, InterruptedException {
        return FreshetProcess.start(
                directory.resolve("data"),
                Map.of("KAFKA_HEAP_OPTS", "-Xmx256m -XX:MaxDirectMemorySize=256m"),
                "--override=http.listener=127.0.0.1:" + httpPort,
                "--override=listeners=PLAINTEXT://127.0.0.1:" + kafkaPort
                        + ",USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--override=listener.security.protocol.map=PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "--override=listener.name.users.sasl.enabled.mechanisms=PLAIN",
                "--override=listener.name.users.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule"
                        + " required user_admin=\"" + SECRET + "\";",
                "--override=console.schema.registry=http://svc:" + SECRET + "@127.0.0.1:" + httpPort,
                "--override=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "--override=super.users=User:ANONYMOUS;User:admin");
    }

    /** Ends its output, so that the server does not wait for the rest of an incomplete request. */
    private String send(String request) throws IOException {
        String response = "";
        try (Socket socket = new Socket("127.0.0.1", httpPort)) {
            socket.setSoTimeout(90_000);
            try {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
                socket.shutdownOutput();
                response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            } catch (SocketException e) {
                // A reset is a valid reaction to a malformed request.
            }
        }
        if (response.contains("HTTP/1.1 500") || response.contains(SECRET)) {
            faults.add(abbreviate(request.replaceAll("(?s)\r\n.*\r\n\r\n", " ")) + " -> "
                    + abbreviate(response.replaceAll("(?s)\r\n.*\r\n\r\n", " ")));
        }
        return response;
    }

    private static String abbreviate(String text) {
        return text.substring(0, Math.min(text.length(), 600));
    }
}
