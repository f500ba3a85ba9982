// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Topics that take only records whose schemas a registry has for them. */
@Timeout(120)
@Slow.Registry
@Slow.Tables
class SchemaPolicyIT {
    private static final int ORDERS = 1;
    private static final int OTHERS = 2;
    private static final int UNKNOWN = 3;

    @TempDir
    Path directory;

    private final AtomicInteger failures = new AtomicInteger(2);
    private HttpServer registry;
    private EmbeddedServer server;

    /** The registry has the schema "string" under two subjects, and initially does not respond. */
    @BeforeEach
    void start() throws Exception {
        registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/schemas/ids/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            boolean isSilent = failures.getAndDecrement() > 0;
            boolean isKnown = !path.startsWith("/schemas/ids/" + UNKNOWN);
            String subject = path.startsWith("/schemas/ids/" + ORDERS) ? "orders-value" : "others-value";
            String body = !isKnown
                    ? "{\"error_code\": 40403, \"message\": \"Schema not found\"}"
                    : path.endsWith("/versions")
                            ? "[{\"subject\": \"" + subject + "\", \"version\": 1}]"
                            : "{\"schema\": \"\\\"string\\\"\"}";
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(isSilent ? 503 : isKnown ? 200 : 404, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        registry.start();
        server = EmbeddedServer.start(directory.resolve("data"), Map.of());
    }

    @AfterEach
    void stop() {
        server.close();
        registry.stop(0);
    }

    private Map<String, String> policy(String policy) {
        return Map.of(
                "table.schema.policy",
                policy,
                "table.value.format",
                "avro",
                "table.schema.registry",
                "http://127.0.0.1:" + registry.getAddress().getPort());
    }

    /** A text of one letter in Avro, after the id of its schema. */
    private static byte[] value(int schema, int length) {
        return ByteBuffer.allocate(7)
                .put((byte) 0)
                .putInt(schema)
                .put((byte) (2 * length))
                .put((byte) 'a')
                .array();
    }

    private List<String> produce(String topic, byte[]... values) throws Exception {
        Map<String, Object> inOneBatch = Map.of("linger.ms", 60_000, "compression.type", "lz4");
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(inOneBatch)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (byte[] value : values) {
                sent.add(producer.send(new ProducerRecord<>(topic, 0, null, value)));
            }
            producer.flush();
            List<String> responses = new ArrayList<>();
            for (Future<RecordMetadata> one : sent) {
                try {
                    responses.add("offset " + one.get().offset());
                } catch (ExecutionException e) {
                    responses.add((e.getCause() instanceof InvalidRecordException ? "invalid: " : "with it: ")
                            + e.getCause().getMessage());
                }
            }
            return responses;
        }
    }

    @Test
    void onlyRecordsOfTheTopicsSchemasAreTaken() throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("orders", 1, policy("id"));
        assertThat(produce("orders", value(ORDERS, 1), null, value(ORDERS, 9)))
                .as("once the registry answers; a text that is too short is none of the policy's business")
                .containsExactly("offset 0", "offset 1", "offset 2");
        List<String> rejected =
                produce("orders", value(ORDERS, 1), value(OTHERS, 1), new byte[] {1}, value(UNKNOWN, 1));
        assertThat(rejected.get(0)).startsWith("with it: ");
        assertThat(rejected.get(1))
                .startsWith("invalid: ")
                .contains("not registered under subject orders-value", "register the schema");
        assertThat(rejected.get(2)).startsWith("invalid: ").contains("does not start with a schema ID");
        assertThat(rejected.get(3)).startsWith("invalid: ").contains("no schema with ID 3");
        assertThat(produce("orders", value(ORDERS, 1))).containsExactly("offset 3");
    }

    @Test
    void aRegistryThatIsNotListedIsRejectedWhenSetAndWhenUsed() throws Exception {
        Clients before = new Clients(server.bootstrap());
        before.createTopic("orders", 1, policy("id"));
        before.createTopic("shown", 1, policy("none"));
        assertThat(produce("shown", value(ORDERS, 1))).containsExactly("offset 0");
        server.close();
        server = EmbeddedServer.start(directory.resolve("data"), Map.of(AllowedRegistries.KEY, ""));

        Clients clients = new Clients(server.bootstrap());
        assertThatThrownBy(() -> clients.createTopic("other", 1, policy("id")))
                .hasRootCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(AllowedRegistries.KEY);
        assertThat(produce("orders", value(ORDERS, 1)).get(0)).contains(AllowedRegistries.KEY);
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(server.text("/api/topics/shown/records")).contains(AllowedRegistries.KEY));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            var enable = new AlterConfigOp(new ConfigEntry("table.enable", "true"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "shown"), List.of(enable)))
                    .all()
                    .get();
        }
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(server.text("/api/tables")).contains(AllowedRegistries.KEY));
        assertThat(failures).as("the registry received no request").hasValue(2);
    }

    @Test
    void recordsMustBeReadableIfThatIsWanted() throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("orders", 1, policy("full"));
        assertThat(produce("orders", value(ORDERS, 1))).containsExactly("offset 0");
        assertThat(produce("orders", value(ORDERS, 9)).get(0)).contains("cannot be decoded with schema 1");
        assertThatThrownBy(() -> clients.createTopic("raw", 1, Map.of("table.schema.policy", "id")))
                .hasRootCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("requires records that carry a schema ID");
    }
}
