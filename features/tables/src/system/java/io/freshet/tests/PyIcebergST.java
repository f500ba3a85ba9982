// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rehearsal.OtherEngine;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** PyIceberg, which shares no code with Iceberg's Java library, reads a broker's tables through its catalog. */
@Slow.Tables
@Timeout(900)
class PyIcebergST {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path PYTHON =
            Path.of("target", "pyiceberg", "bin", "python").toAbsolutePath();
    private static final String SCHEMA = """
            {"type": "record", "name": "All", "fields": [
              {"name": "flag", "type": "boolean"}, {"name": "small", "type": "int"}, {"name": "large", "type": "long"},
              {"name": "single", "type": "float"}, {"name": "twice", "type": "double"}, {"name": "text", "type": "string"},
              {"name": "blob", "type": "bytes"}, {"name": "pair", "type": {"type": "fixed", "name": "Pair", "size": 2}},
              {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}},
              {"name": "uid", "type": {"type": "string", "logicalType": "uuid"}},
              {"name": "date", "type": {"type": "int", "logicalType": "date"}},
              {"name": "clock", "type": {"type": "int", "logicalType": "time-millis"}},
              {"name": "instant", "type": {"type": "long", "logicalType": "timestamp-micros"}},
              {"name": "local", "type": {"type": "long", "logicalType": "local-timestamp-millis"}},
              {"name": "tags", "type": {"type": "array", "items": "string"}},
              {"name": "sizes", "type": {"type": "map", "values": "int"}}]}
            """;
    private static final String ALL_TYPES = """
            {"flag": true, "small": -7, "large": 9007199254740993, "single": 1.5, "twice": 0.1, "text": "Zoë",
             "blob": "\\u0000\\u00ff", "pair": "ab", "price": "\\u0004\\u00d2", "uid": "8ebe2dd6-3a2f-4f01-9d0a-3f0c2c7c9a10",
             "date": -1, "clock": 3723000, "instant": 1000001, "local": 86400000, "tags": ["x"], "sizes": {"w": 2}}
            """;

    @TempDir
    Path directory;

    private EmbeddedServer startServer() throws Exception {
        return EmbeddedServer.start(directory.resolve("data"), Map.of("table.writer.process", "false"));
    }

    /** Format 2 has position deletes, and format 3 deletion vectors. */
    @Test
    void readsUpsertTablesWithoutMaintenance() throws Exception {
        assumeTrue(
                Files.isExecutable(PYTHON),
                "PyIceberg is not installed: run tests/clients/install-python.sh pyiceberg");
        try (EmbeddedServer server = startServer();
                KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (String version : List.of("2", "3")) {
                Topic topic = new Topic(
                        server,
                        producer,
                        "v" + version,
                        "json",
                        Map.of("table.mode", "upsert", "table.format.version", version, "table.partition.by", "n"));
                topic.send("moved", "{\"n\": 1}");
                topic.send("kept", "{\"n\": 1}");
                topic.publish("deleted", "{\"n\": 1}");
                topic.publish("moved", "{\"n\": 2}");
                topic.publishBytes("deleted", null);
            }

            assertThat(read(server, "v2", "v3")).isEqualTo(parse("""
                    row v2 1 {"_key": "kept", "n": 1}
                    row v2 3 {"_key": "moved", "n": 2}
                    row v3 1 {"_key": "kept", "n": 1}
                    row v3 3 {"_key": "moved", "n": 2}
                    """));
        }
    }

    @Test
    @LongRun
    void readsEachKindOfTable() throws Exception {
        ForeignClients.run(ForeignClients.SCRIPTS.resolve("install-python.sh").toString(), "pyiceberg");
        HttpServer registry = registry();
        try (EmbeddedServer server = startServer();
                KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            Topic plain = new Topic(server, producer, "plain", "string", Map.of());
            plain.publish("k", "first");
            plain.publish(null, "second");
            Topic nested = new Topic(server, producer, "nested", "json", Map.of());
            nested.publish(null, "{\"who\": {\"name\": \"Ann\", \"pets\": [{\"age\": 3}]}}");
            nested.publish(null, "{\"a.b\": 1, \"$ é\": \"x\", \"名前\": {\"1st\": true}}");
            Topic daily = new Topic(
                    server, producer, "daily", "json", Map.of("table.partition.by", "day(at), bucket(4, id)"));
            daily.publish(null, "{\"id\": 1, \"at\": \"1969-12-31T23:00:00Z\"}");
            daily.publish(null, "{\"id\": 2, \"at\": \"2026-01-31T18:00:00Z\"}");
            String url = "http://127.0.0.1:" + registry.getAddress().getPort();
            new Topic(server, producer, "typed", "avro", Map.of("table.schema.registry", url))
                    .publishBytes(null, avro());
            Topic latest = new Topic(server, producer, "latest", "json", Map.of("table.mode", "upsert"));
            latest.publish("a", "{\"n\": 1}");
            latest.publish("b", "{\"n\": 2}");
            latest.publish("a", "{\"n\": 3}");
            latest.publishBytes("b", null);
            try (Warehouse warehouse = Warehouse.of(CatalogAddress.of(server.http()))) {
                Tables.maintain(
                        warehouse,
                        TableName.ofTopic("latest"),
                        new TableMaintenance.Limits(1 << 20, Duration.ofDays(3)));
            }

            Map<String, JsonNode> rows =
                    read(server, "plain", "nested", "daily:at < '1970-01-01T00:00:00+00:00'", "typed", "latest");

            assertThat(rows).isEqualTo(parse("""
                    row plain 0 {"key": "k", "value": "first"}
                    row plain 1 {"value": "second"}
                    row nested 0 {"who": {"name": "Ann", "pets": [{"age": 3}]}}
                    row nested 1 {"a.b": 1, "$ é": "x", "名前": {"1st": true}}
                    row daily 0 {"id": 1, "at": "1969-12-31 23:00:00+00:00"}
                    row typed 0 {"flag": true, "small": -7, "large": 9007199254740993, "single": 1.5, "twice": 0.1, \
                    "text": "Zoë", "blob": "00ff", "pair": "6162", "price": "12.34", "uid": "8ebe2dd6-3a2f-4f01-9d0a-3f0c2c7c9a10", \
                    "date": "1969-12-31", "clock": "01:02:03", "instant": "1970-01-01 00:00:01.000001+00:00", \
                    "local": "1970-01-02 00:00:00", "tags": ["x"], "sizes": [["w", 2]]}
                    row latest 2 {"_key": "a", "n": 3}
                    """));
        } finally {
            registry.stop(0);
        }
    }

    private static Map<String, JsonNode> read(EmbeddedServer server, String... tables) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                PYTHON.toString(),
                ForeignClients.SCRIPTS.resolve("read_iceberg.py").toString(),
                "http://" + server.http() + "/iceberg"));
        command.addAll(List.of(tables));
        return parse(ForeignClients.run(command.toArray(String[]::new)));
    }

    /** The columns by table and offset. */
    private static Map<String, JsonNode> parse(String output) throws IOException {
        Map<String, JsonNode> rows = new HashMap<>();
        for (String line :
                output.lines().filter(line -> line.startsWith("row ")).toList()) {
            int start = line.indexOf('{');
            assertThat(rows.put(line.substring(0, start), JSON.readTree(line.substring(start))))
                    .as(line)
                    .isNull();
        }
        return rows;
    }

    /** A topic whose table gets a commit for each published record. */
    private static final class Topic {
        private final EmbeddedServer server;
        private final KafkaProducer<byte[], byte[]> producer;
        private final String name;

        Topic(
                EmbeddedServer server,
                KafkaProducer<byte[], byte[]> producer,
                String name,
                String format,
                Map<String, String> more)
                throws Exception {
            this.server = server;
            this.producer = producer;
            this.name = name;
            Map<String, String> settings = new HashMap<>(more);
            settings.putAll(Map.of("table.enable", "true", "table.lag.ms", "500", "table.key.format", "string"));
            settings.put("table.value.format", format);
            new Clients(server.bootstrap()).createTopic(name, 1, settings);
        }

        /** Does not wait for a commit. */
        void send(String key, String value) {
            producer.send(new ProducerRecord<>(name, 0, key.getBytes(UTF_8), value.getBytes(UTF_8)));
        }

        void publish(@Nullable String key, String value) throws Exception {
            publishBytes(key, value.getBytes(UTF_8));
        }

        void publishBytes(@Nullable String key, byte @Nullable [] value) throws Exception {
            long offset = producer.send(new ProducerRecord<>(name, 0, key == null ? null : key.getBytes(UTF_8), value))
                    .get()
                    .offset();
            try (OtherEngine engine = new OtherEngine(CatalogAddress.of(server.http()), TableName.ofTopic(name))) {
                await().atMost(Duration.ofSeconds(120))
                        .until(() -> engine.progress()
                                        .getOrDefault(0, PartitionProgress.at(0))
                                        .next()
                                > offset);
            }
        }
    }

    private static byte[] avro() throws IOException {
        Schema schema = new Schema.Parser().parse(SCHEMA);
        Object value =
                new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, ALL_TYPES));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(new byte[] {0, 0, 0, 0, 1});
        new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    private static HttpServer registry() throws IOException {
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] body = JSON.writeValueAsBytes(Map.of("schema", SCHEMA));
        registry.createContext("/schemas/ids/1", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        registry.start();
        return registry;
    }
}
