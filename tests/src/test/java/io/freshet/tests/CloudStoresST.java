// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalCluster;
import io.freshet.objectstore.testing.CloudServer;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers and commands on Google Cloud Storage and Azure. Each process gets its credentials from the environment. */
@Slow.Storage
@Timeout(600)
@ParameterizedClass
@ValueSource(strings = {"gs", "abfss"})
class CloudStoresST {
    private static final String TOPIC = "orders";
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
    private static final List<String> VALUES =
            IntStream.range(0, 2_000).mapToObj(id -> "{\"id\": " + id + "}").toList();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final String scheme;
    private String http;

    @AutoClose
    private CloudServer cloud;

    @TempDir
    Path directory;

    CloudStoresST(String scheme) {
        this.scheme = scheme;
    }

    @BeforeEach
    void startCloud() throws Exception {
        cloud = CloudServer.start(scheme);
        http = "localhost:" + Ports.free();
    }

    @Test
    void recordsSurviveTheLossOfTheProcessAndItsDiskAndBecomeATable() throws Exception {
        try (FreshetProcess server = up("lost")) {
            produce(server);
            server.kill();
        }
        try (FreshetProcess server = up("empty")) {
            assertRecords(server);
            publish(server, http);
            assertThat(server.tableWriter()).isPresent();
            verifyTable(server, http);
            freshet("storage", "fsck", "--deep", "--http", http);
        }
    }

    @Test
    @LongRun
    void restoreAndRebuildRecoverRecordsInAWalStoreSchemasAndTables() throws Exception {
        String walStore = "wal.s3.uri=" + cloud.uri("wal-store");
        String warehouse = "table.warehouse.uri=" + cloud.uri("lake");
        try (FreshetProcess server = up("lost", walStore, warehouse, "storage.upload.interval.ms=600000")) {
            produce(server);
            request(http, "/registry/subjects/names/versions", "{\"schema\": \"\\\"string\\\"\"}");
            publish(server, http);
            server.kill();
        }
        Path config = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=1",
                        "listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:" + Ports.free(),
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.bootstrap.servers=localhost:" + Ports.free(),
                        "log.dirs=" + directory.resolve("restored"),
                        "storage.uri=" + cloud.uri("cluster"),
                        walStore));
        assertThat(freshet("storage", "restore", "--config", config.toString())).contains("Restored");
        try (FreshetProcess server = up("restored", walStore, warehouse)) {
            assertEverything(server);
            server.kill();
        }

        String rebuilt = directory.resolve("rebuilt").toString();
        freshet(
                "storage",
                "fsck",
                "--rebuild",
                "--bucket",
                cloud.uri("cluster"),
                "--warehouse",
                cloud.uri("lake"),
                "--data",
                rebuilt);
        try (FreshetProcess server = up("rebuilt", warehouse, "metadata.mirror=off")) {
            assertEverything(server);
        }
    }

    @Test
    @LongRun
    void aLocalClusterRelaysRecordsBetweenZonesAndPublishesThem() throws Exception {
        Path data = directory.resolve("data");
        try (FreshetProcess cluster = FreshetProcess.start(
                data,
                cloud.credentials(),
                "--zones=a,b",
                "--bucket=" + cloud.uri("cluster"),
                "--override=zone.routing=strict")) {
            String first = LocalCluster.read(data).node(1).http();
            produce(cluster);
            assertRecords(cluster);
            assertThat(request(first, "/metrics", ""))
                    .containsPattern("(?m)^freshet_zone_store_writes_total\\{.*} [1-9]");
            publish(cluster, first);
            verifyTable(cluster, first);
        }
    }

    private FreshetProcess up(String data, String... settings) throws Exception {
        Stream<String> options = Stream.concat(
                Stream.of("--bucket=" + cloud.uri("cluster"), "--wal=s3", "--override=http.listener=" + http),
                Stream.of(settings).map(setting -> "--override=" + setting));
        return FreshetProcess.start(directory.resolve(data), cloud.credentials(), options.toArray(String[]::new));
    }

    /** Returns when all records are acknowledged. The client's zone matters only in a cluster that has zones. */
    private static void produce(FreshetProcess server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic(TOPIC, PARTITIONS.size(), Map.of("table.value.format", "json", "table.lag.ms", "1000"));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("client.id", "freshet_az=a"))) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (String value : VALUES) {
                int partition = sent.size() * PARTITIONS.size() / VALUES.size();
                sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, value.getBytes(UTF_8))));
            }
            for (Future<RecordMetadata> acknowledgment : sent) {
                acknowledgment.get();
            }
        }
    }

    private static void assertRecords(FreshetProcess server) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = new Clients(server.bootstrap()).consumer(Map.of())) {
            for (TopicPartition partition : PARTITIONS) {
                consumer.assign(List.of(partition));
                long endOffset = consumer.endOffsets(List.of(partition)).get(partition);
                while (consumer.position(partition) < endOffset) {
                    consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> values.add(new String(record.value(), UTF_8)));
                }
            }
        }
        assertThat(values).isEqualTo(VALUES);
    }

    private void assertEverything(FreshetProcess server) throws Exception {
        assertRecords(server);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(request(http, "/registry/subjects/names/versions/1", ""))
                        .contains("string"));
        verifyTable(server, http);
        freshet("storage", "fsck", "--deep", "--http", http);
    }

    private static void publish(FreshetProcess server, String address) throws Exception {
        try (Admin admin = new Clients(server.bootstrap()).admin()) {
            AlterConfigOp enable = new AlterConfigOp(new ConfigEntry("table.enable", "true"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(enable)))
                    .all()
                    .get();
        }
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(request(address, "/iceberg/v1/namespaces/topics/tables/" + TOPIC, ""))
                        .contains("\"total-records\":\"" + VALUES.size() + "\""));
    }

    private void verifyTable(FreshetProcess server, String address) throws Exception {
        assertThat(freshet(
                        "table",
                        "verify",
                        "--topic",
                        TOPIC,
                        "--http",
                        address,
                        "--bootstrap-server",
                        server.bootstrap()))
                .contains("Sound: " + VALUES.size() + " rows");
    }

    /** The output of a command that must succeed. */
    private String freshet(String... arguments) throws Exception {
        Command command = Command.run(120, cloud.credentials(), "freshet", arguments);
        assertThat(command.code()).as(command.toString()).isZero();
        return command.output();
    }

    /** A POST request, or a GET request if the body is empty. */
    private static String request(String address, String path, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + path));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
