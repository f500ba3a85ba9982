// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The quorum is lost with the catalog in it, and the tables are there again when its metadata are built from the bucket. */
@Timeout(180)
class RebuiltTablesIT {
    private static final String TOPIC = "orders";
    private static final Map<String, String> TABLE =
            Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "200");

    @TempDir
    Path directory;

    private EmbeddedServer start(Path data) {
        Map<String, String> settings = new HashMap<>();
        settings.put("storage.uri", directory.resolve("bucket").toUri().toString());
        settings.put("wal.lanes", "s3");
        settings.put("wal.lane", "s3");
        settings.put("metadata.mirror", "off");
        settings.put("table.writer.process", "false"); // saves the start of two JVMs
        return EmbeddedServer.start(data, settings);
    }

    private static void produce(EmbeddedServer server, int records) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (int i = 0; i < records; i++) {
                byte[] value = ("record " + i).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
            }
        }
    }

    private static void awaitRows(EmbeddedServer server, int rows) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            JsonNode states = new ObjectMapper().readTree(server.text("/api/tables"));
            assertThat(states.path(0).path("rows").asInt())
                    .as(states.toString())
                    .isEqualTo(rows);
        });
    }

    private static Uuid id(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .topicId();
    }

    /** The table has no snapshot, so only its properties record the topic. */
    private static Uuid createTopicWithAnEmptyTable(EmbeddedServer server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("empty", 1, Map.of());
        try (Admin admin = clients.admin();
                KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of());
                Warehouse tables = Warehouse.of(CatalogAddress.of(server.http()))) {
            producer.send(new ProducerRecord<>("empty", new byte[1])).get();
            Uuid id = id(admin, "empty");
            tables.forTopic(new TopicTable("empty", id.toString(), Map.of()))
                    .openOrCreate(TableName.ofTopic("empty"), ColumnFormat.string, ColumnFormat.string);
            return id;
        }
    }

    @Test
    void tablesAndTheirNamesComeBackAndPublishingGoesOn() throws Exception {
        Uuid emptyId;
        try (EmbeddedServer server = start(directory.resolve("data"))) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, TABLE);
            produce(server, 5);
            awaitRows(server, 5);
            emptyId = createTopicWithAnEmptyTable(server);
        }
        Path map = Files.writeString(
                directory.resolve("map.json"),
                "[{\"streamId\":1,\"topic\":\"" + TOPIC + "\",\"partition\":0},"
                        + "{\"streamId\":2,\"topic\":\"empty\",\"partition\":0}]");
        Path rebuilt = directory.resolve("rebuilt");
        StringWriter output = new StringWriter();
        int code = new CommandLine(new StorageCommand())
                .setOut(new PrintWriter(output))
                .execute(
                        "fsck",
                        "--rebuild",
                        "--bucket",
                        directory.resolve("bucket").toUri().toString(),
                        "--data",
                        rebuilt.toString(),
                        "--map",
                        map.toString());
        assertThat(code).as(output.toString()).isZero();
        assertThat(output.toString()).contains("topics.orders: table, file://");
        try (EmbeddedServer server = start(rebuilt)) {
            assertThat(server.text("/iceberg/v1/namespaces/topics/tables")).contains("\"orders\"");
            try (Admin admin = new Clients(server.bootstrap()).admin()) {
                assertThat(id(admin, "empty")).isEqualTo(emptyId);
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                                TABLE.entrySet().stream()
                                        .map(one -> new AlterConfigOp(
                                                new ConfigEntry(one.getKey(), one.getValue()),
                                                AlterConfigOp.OpType.SET))
                                        .toList()))
                        .all()
                        .get();
            }
            produce(server, 3);
            awaitRows(server, 8);
        }
    }
}
