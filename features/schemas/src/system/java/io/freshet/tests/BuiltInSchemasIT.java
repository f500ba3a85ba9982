// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.schemas.api.SchemaId;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tables, schema policies and the console with the built-in registry. */
@Timeout(120)
@Slow.Registry
@Slow.Tables
class BuiltInSchemasIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private EmbeddedServer server;
    private Clients clients;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of(
                        "registry.access",
                        "write",
                        "table.writer.process",
                        "false",
                        "authorizer.class.name",
                        StandardAuthorizer.class.getName(),
                        "super.users",
                        "User:ANONYMOUS"));
        clients = new Clients(server.bootstrap());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + server.http() + "/registry" + path))
                                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> register(String subject, String schema) throws Exception {
        return send("POST", "/subjects/" + subject + "/versions", JSON.writeValueAsString(Map.of("schema", schema)));
    }

    private static String order(String field, String type) {
        return "{'type': 'record', 'name': 'Order', 'fields': [{'name': '%s', 'type': '%s'}]}"
                .formatted(field, type)
                .replace('\'', '"');
    }

    private static JsonNode accepted(HttpResponse<String> response) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    /** A record whose one field is the integer 7. */
    private static ProducerRecord<byte[], byte[]> seven(String topic, int id) {
        return new ProducerRecord<>(
                topic,
                ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) 14).array());
    }

    /** A record whose one field is the integer 9, with the GUID of a version in its header. */
    private static ProducerRecord<byte[], byte[]> nine(String topic, JsonNode version) {
        UUID guid = UUID.fromString(version.path("guid").asText());
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, new byte[] {18});
        record.headers()
                .add(
                        SchemaId.VALUE_HEADER,
                        ByteBuffer.allocate(SchemaId.MAX_BYTES)
                                .put((byte) 1)
                                .putLong(guid.getMostSignificantBits())
                                .putLong(guid.getLeastSignificantBits())
                                .array());
        return record;
    }

    @Test
    void aTableUsesAndProtectsItsSchemas() throws Exception {
        clients.createTopic(
                "orders", 1, Map.of("table.enable", "true", "table.value.format", "avro", "table.lag.ms", "100"));
        JsonNode own = accepted(register("orders-value", order("amount", "int")));
        int shared =
                accepted(register("Order", order("shared", "int"))).path("id").asInt();
        int foreign = accepted(register("salaries-value", order("confidential", "int")))
                .path("id")
                .asInt();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (int id : List.of(foreign, -1, 0, 999, own.path("id").asInt(), shared)) {
                producer.send(seven("orders", id)).get();
            }
            producer.send(nine("orders", own)).get();
        }
        await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode table = JSON.readTree(server.text("/api/tables/orders"));
            assertThat(table.path("summary").path("rows").asInt())
                    .as("%s", table)
                    .isEqualTo(3);
        });
        assertThat(server.text("/iceberg/v1/namespaces/topics/tables/orders"))
                .contains("amount", "shared")
                .doesNotContain("confidential");

        // With an authorizer, the console shows no records to anonymous users.
        server.close();
        server = EmbeddedServer.start(directory.resolve("data"), Map.of("table.writer.process", "false"));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                server.text("/api/topics/orders/records").replace("\\", ""))
                        .contains("{\"amount\":7}", "{\"amount\":9}", "{\"shared\":7}", "no schema with ID 999"));

        accepted(send("PUT", "/config/orders-value", "{\"compatibility\": \"NONE\"}"));
        HttpResponse<String> rejected = register("orders-value", order("amount", "boolean"));
        assertThat(rejected.statusCode()).isEqualTo(409);
        assertThat(rejected.body())
                .contains("topics.orders", "The field amount has type boolean, but its column has type int");
        accepted(register("orders-value", order("amount", "long")));

        accepted(send("DELETE", "/subjects/orders-value", ""));
        assertThat(send("DELETE", "/subjects/orders-value?permanent=true", "").body())
                .contains("42206", "table.enable=false");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            admin.deleteTopics(List.of("orders")).all().get();
        }
        accepted(send("DELETE", "/subjects/orders-value?permanent=true", ""));
    }

    @Test
    void onlyTopicsThatUseTheBuiltInRegistryDependOnIt() throws Exception {
        clients.createTopic("checked", 1, Map.of("table.value.format", "avro", "table.schema.policy", "full"));
        int id = accepted(register("checked-value", order("amount", "int")))
                .path("id")
                .asInt();
        int other =
                accepted(register("Order", order("other", "int"))).path("id").asInt();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            assertThat(producer.send(seven("checked", id)).get().offset()).isZero();
            assertThatThrownBy(() -> producer.send(seven("checked", other)).get())
                    .hasMessageContaining("not registered under subject checked-value");
        }
        accepted(send("DELETE", "/subjects/checked-value", ""));
        assertThat(send("DELETE", "/subjects/checked-value?permanent=true", "").body())
                .contains("table.schema.policy=none");
        accepted(register(":.eu:checked-value", order("euros", "int")));
        accepted(send("DELETE", "/subjects/:.eu:checked-value", ""));
        assertThat(send("DELETE", "/subjects/:.eu:checked-value?permanent=true", "")
                        .body())
                .contains("table.schema.policy=none");

        // Paused, so that these tables are not created.
        Map<String, String> table =
                new HashMap<>(Map.of("table.enable", "true", "table.value.format", "avro", "table.pause", "test"));
        clients.createTopic("planned", 1, table);
        await().atMost(TIMEOUT).until(() -> server.status("/api/tables/planned") == 200);
        assertThat(register("planned-value", "\"string\"").body()).contains("not an object");
        assertThat(register(":.eu:planned-value", "\"string\"").body()).contains("not an object");
        table.put("table.schema.registry", "http://" + server.http() + "/registry/contexts/.other");
        clients.createTopic("external", 1, table);
        accepted(register("external-value", "\"string\""));
        accepted(send("DELETE", "/subjects/external-value", ""));
        accepted(send("DELETE", "/subjects/external-value?permanent=true", ""));
    }

    @Test
    void aTopicLeavesAnExternalRegistryOnlyOnRequest() throws Exception {
        String key = "table.schema.registry";
        String url = "http://" + server.http() + "/registry/contexts/.other";
        clients.createTopic("moved", 1, Map.of("table.value.format", "avro", "table.schema.policy", "id", key, url));
        int id = accepted(register("moved-value", order("amount", "int")))
                .path("id")
                .asInt();

        for (AlterConfigOp.OpType type : List.of(AlterConfigOp.OpType.DELETE, AlterConfigOp.OpType.SET)) {
            assertThatThrownBy(() -> alter("moved", key, type, ""))
                    .hasMessageContainingAll("freshet schemas import", key + "=built-in");
        }
        alter("moved", key, AlterConfigOp.OpType.SET, "built-in");
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> producer.send(seven("moved", id)).get().hasOffset());
        }
        alter("moved", key, AlterConfigOp.OpType.DELETE, "");
    }

    @Test
    void aPolicyRejectsAmbiguousIdsAndContextsThatBypassAReadOnlySubject() throws Exception {
        String url = "http://" + server.http() + "/registry";
        Map<String, String> registries =
                Map.of("own", "built-in", "external", url, "selected", url + "/contexts/:.:", "aliased", "built-in");
        importSchema("logins-value", 2, "logins");
        for (Map.Entry<String, String> topic : registries.entrySet()) {
            clients.createTopic(
                    topic.getKey(),
                    1,
                    Map.of(
                            "table.value.format",
                            "avro",
                            "table.schema.policy",
                            "full",
                            "table.schema.registry",
                            topic.getValue()));
            String subject = topic.getKey() + "-value";
            importSchema(subject, 1, "dollars");
            importSchema(subject, 3, "unapproved");
            importSchema(":.eu:" + subject, 1, "euros");
            importSchema(":.eu:" + subject, 2, "cents");
            accepted(send("PUT", "/mode/:.eu:" + subject, "{\"mode\": \"READONLY\"}"));
        }
        accepted(send("PUT", "/config/aliased-value", "{\"alias\": \":.eu:aliased-value\"}"));

        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (String topic : List.of("own", "external")) {
                producer.send(seven(topic, 2)).get();
                assertThatThrownBy(() -> producer.send(seven(topic, 1)).get()).hasMessageContaining("ambiguous");
                assertThatThrownBy(() -> producer.send(seven(topic, 3)).get()).hasMessageContaining("read-only");
            }
            producer.send(seven("selected", 1)).get();
            producer.send(seven("aliased", 1)).get();
            for (String topic : registries.keySet()) {
                JsonNode bypass = accepted(register(":.dev:" + topic + "-value", order("bypass", "int")));
                assertThatThrownBy(() -> producer.send(nine(topic, bypass)).get())
                        .hasMessageContaining("a context that the topic does not use");
            }
        }
    }

    private void importSchema(String subject, int id, String field) throws Exception {
        accepted(send(
                "POST",
                "/subjects/" + subject + "/versions?import=true",
                JSON.writeValueAsString(Map.of("id", id, "schema", order(field, "int")))));
    }

    private void alter(String topic, String key, AlterConfigOp.OpType type, String value) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), type))))
                    .all()
                    .get();
        }
    }
}
