// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tables.engine.topic.ConsumerLog;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Types;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics that a server makes tables of, and its catalog as other programs see it. */
@Slow.Tables
class ClusterTablesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> AS_TEXT =
            Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "500");

    @TempDir
    Path directory;

    private EmbeddedServer server;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(directory.resolve("data"), Map.of());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void write(String topic, int count, byte[] value) {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, i % 2, null, value));
            }
        }
    }

    private JsonNode state(String topic) throws Exception {
        for (JsonNode state : new ObjectMapper().readTree(server.text("/api/tables"))) {
            if (state.get("topic").asText().equals(topic)) {
                return state;
            }
        }
        return new ObjectMapper().createObjectNode();
    }

    private void awaitRows(String topic, int rows) {
        await().atMost(TIMEOUT).until(() -> state(topic).path("rows").asInt() == rows);
    }

    private long verifiedRows(String table) {
        TableReport report = Tables.verify(
                CatalogAddress.of(server.http()),
                TableName.parse(table),
                Optional.of(Map.of("bootstrap.servers", server.bootstrap())),
                Map.of());
        assertThat(report.findings()).isEmpty();
        return report.partitions().stream().mapToLong(PartitionReport::compared).sum();
    }

    @Test
    void aTopicIsATableAndOneThatCannotGoOnStopsNoOther() throws Exception {
        Clients clients = new Clients(server.bootstrap());
        assertThatThrownBy(() -> clients.createTopic("bad", 2, Map.of("table.enable", "true", "table.lag.ms", "-5")))
                .cause()
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("table.lag.ms");
        assertThatThrownBy(() -> clients.createTopic("bad", 2, Map.of("table.brokers", "b4")))
                .cause()
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("expected a list of broker ids");
        clients.createTopic("orders", 2, AS_TEXT);
        Map<String, String> halting = new HashMap<>(AS_TEXT);
        halting.put("table.errors", "halt");
        clients.createTopic("pictures", 2, halting);
        write("pictures", 2, new byte[] {(byte) 0xff, (byte) 0xd8});
        await().atMost(TIMEOUT)
                .until(() -> state("pictures").path("status").asText().equals("paused"));
        assertThat(state("pictures").get("reason").asText()).contains("table.errors=table");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(server.text("/metrics"))
                        .contains(
                                "freshet_table_paused{topic=\"pictures\"} 1.0",
                                "freshet_table_stalled{topic=\"pictures\"} 0.0"));

        write("orders", 500, "Grüße".getBytes(StandardCharsets.UTF_8));
        awaitRows("orders", 500);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(server.text("/metrics"))
                        .containsPattern("freshet_table_files_total.topic=.orders.. [1-9]")
                        .containsPattern(
                                "freshet_table_append_to_visible_seconds_bucket.topic=.orders.,le=.120.0.. [1-9]")
                        .containsPattern(
                                "freshet_table_event_to_visible_seconds_bucket.topic=.orders.,le=.120.0.. [1-9]"));
        server.close();
        server = EmbeddedServer.start(directory.resolve("data"), Map.of("table.writer.process", "false"));
        write("orders", 100, "again".getBytes(StandardCharsets.UTF_8));
        awaitRows("orders", 600);
        assertThat(verifiedRows("topics.orders")).isEqualTo(600);
        assertThat(writers()).isEmpty();
        assertThatABatchThatExceedsTheHeapPausesTheTable();
    }

    private void assertThatABatchThatExceedsTheHeapPausesTheTable() throws Exception {
        List<Header> headers = Collections.nCopies(30_000, new RecordHeader("", null));
        Map<String, String> oneBatch =
                Map.of("compression.type", "zstd", "linger.ms", "20000", "batch.size", "16000000");
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(oneBatch)) {
            producer.send(new ProducerRecord<>("orders", 0, null, new byte[] {'a'}));
            producer.flush();
            for (int i = 0; i < 50; i++) {
                producer.send(new ProducerRecord<>("orders", 0, null, null, new byte[] {'b'}, headers));
            }
        }
        await().atMost(TIMEOUT)
                .until(() -> state("orders").path("status").asText().equals("paused"));
        assertThat(state("orders").get("reason").asText()).contains("batch at offset 301", "seek --to 0:351");
        assertThat(state("orders").get("rows").asInt()).isEqualTo(601);

        write("orders", 1, new byte[] {'c'});
        try (ConsumerLog log = ConsumerLog.open("orders", Map.of("bootstrap.servers", server.bootstrap()))) {
            log.seek(Map.of(0, 351L));
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> log.poll(Duration.ofMillis(200)).size() == 1);
        }
    }

    @Test
    @Slow.Tables
    @LongRun
    void aWriterThatIsKilledIsReplacedAndTheNextEndsWithTheServer() throws Exception {
        new Clients(server.bootstrap()).createTopic("orders", 2, AS_TEXT);
        write("orders", 100, new byte[] {'a'});
        awaitRows("orders", 100);
        write("orders", 100, new byte[] {'b'});

        writers().get(0).destroyForcibly();
        write("orders", 100, new byte[] {'c'});

        awaitRows("orders", 300);
        assertThat(verifiedRows("topics.orders")).isEqualTo(300);
        assertThat(writers()).hasSize(1);
        server.close();
        await().atMost(TIMEOUT).until(() -> writers().isEmpty());
        start();
    }

    @Test
    void tablesThatWaitForTheirRegistryOnAllThreadsLetAnotherGoOn() throws Exception {
        HttpServer registry = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        Set<String> requested = ConcurrentHashMap.newKeySet();
        registry.createContext("/schemas/", request -> {
            requested.add(request.getRequestURI().getPath());
            request.sendResponseHeaders(503, -1);
            request.close();
        });
        registry.start();
        try {
            Clients clients = new Clients(server.bootstrap());
            Map<String, String> avro = new HashMap<>(AS_TEXT);
            avro.put("table.value.format", "avro");
            avro.put(
                    "table.schema.registry",
                    "http://127.0.0.1:" + registry.getAddress().getPort());
            for (byte id = 1; id <= 2; id++) {
                clients.createTopic("waiting" + id, 2, avro);
                write("waiting" + id, 1, new byte[] {0, 0, 0, 0, id, 0});
            }
            await().atMost(TIMEOUT).until(() -> requested.size() == 2);

            clients.createTopic("orders", 2, AS_TEXT);
            write("orders", 10, new byte[] {'a'});

            awaitRows("orders", 10);
        } finally {
            registry.stop(0);
        }
    }

    private int loadAsOlderJavaClient(String encodedName) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.http() + "/iceberg/v1/namespaces/shop/tables/" + encodedName))
                .header("X-Client-Version", "Apache Iceberg 1.9.1 (commit unknown)")
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static List<ProcessHandle> writers() {
        return ProcessHandle.current()
                .children()
                .filter(FreshetProcess::isTableWriter)
                .toList();
    }

    @Test
    void otherProgramsUseTheCatalogAsAnyOther() throws Exception {
        try (RESTCatalog catalog = new RESTCatalog()) {
            catalog.initialize(
                    "freshet",
                    Map.of("uri", "http://" + server.http() + "/iceberg", "io-impl", ClientFiles.class.getName()));
            TableIdentifier name = TableIdentifier.of("shop", "prices in €");
            assertThat(catalog.tableExists(name)).isFalse();
            catalog.createNamespace(Namespace.of("shop"), new HashMap<>(Map.of("owner", "Zoë")));
            assertThatThrownBy(() -> catalog.createNamespace(Namespace.of("shop")))
                    .isInstanceOf(AlreadyExistsException.class);
            Table table =
                    catalog.createTable(name, new Schema(Types.NestedField.required(1, "id", Types.LongType.get())));
            table.updateSchema().addColumn("price", Types.DoubleType.get()).commit();
            assertThat(catalog.loadTable(name).schema().columns()).hasSize(2);
            assertThat(catalog.listTables(Namespace.of("shop"))).containsExactly(name);
            assertThat(catalog.loadNamespaceMetadata(Namespace.of("shop"))).containsEntry("owner", "Zoë");
            assertThat(loadAsOlderJavaClient("prices+in+%E2%82%AC")).isEqualTo(200);
            assertThat(loadAsOlderJavaClient("prices%2Bin%2B%E2%82%AC")).isEqualTo(404);
            assertThat(catalog.tableExists(TableIdentifier.of("shop", "prices+in+€")))
                    .isFalse();

            TableIdentifier staged = TableIdentifier.of("shop", "a+b c");
            catalog.buildTable(staged, table.schema()).createTransaction().commitTransaction();
            catalog.buildTable(staged, table.schema()).replaceTransaction().commitTransaction();
            assertThatThrownBy(() -> catalog.loadTable(staged)
                            .updateLocation()
                            .setLocation(table.location())
                            .commit())
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining("cannot be changed");
            assertThat(catalog.dropTable(staged, true)).isTrue();

            catalog.createNamespace(Namespace.of("a", "b"));
            assertThat(catalog.listNamespaces(Namespace.of("a"))).containsExactly(Namespace.of("a", "b"));
            assertThat(catalog.listTables(Namespace.of("a"))).isEmpty();

            TableIdentifier renamed = TableIdentifier.of("shop", "prices");
            catalog.renameTable(name, renamed);
            assertThatThrownBy(() -> catalog.loadTable(name)).isInstanceOf(NoSuchTableException.class);
            assertThat(catalog.dropTable(renamed, true)).isTrue();
            assertThat(catalog.dropNamespace(Namespace.of("shop"))).isTrue();
        }
    }
}
