// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tables.cli.TableCommand;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Opens a data directory that an earlier release wrote and checks its content with real clients. The tests share one server, so those that
 * write run last. {@link OwnBlockWalIT} opens the sample of 0.1.0.
 *
 * <p>Iceberg metadata contains absolute paths, so the unmodified sample is linked to the path where it was written.
 */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ReleasedDataContract {
    static final int AFTER_READS = Order.DEFAULT + 1;
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    ReleasedSample sample;
    EmbeddedServer server;
    Clients clients;
    Admin admin;

    private final String commit;
    private final String clusterId;
    private Path directory;
    private FixedPathLink link;
    private String saslAddress;

    ReleasedDataContract(String commit, String clusterId) {
        this.commit = commit;
        this.clusterId = clusterId;
    }

    /** Further settings that the sample was written with. */
    Map<String, String> settings() throws IOException {
        return Map.of();
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        this.directory = directory;
        sample = ReleasedSample.unpack(commit, directory);
        Path place = Path.of(sample.lines("place.txt").get(0));
        link = FixedPathLink.create(place, sample.directory());
        saslAddress = "127.0.0.1:" + Ports.free();
        Map<String, String> settings = new HashMap<>(settings());
        settings.put(
                "listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://" + saslAddress + ",CONTROLLER://127.0.0.1:0");
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put("wal.capacity.bytes", Integer.toString(64 << 20));
        settings.put("cache.tail.bytes", Integer.toString(256 << 20));
        // The sample gets older every day, so neither its records nor its committed offsets may expire.
        settings.put("log.retention.ms", "-1");
        settings.put("offsets.retention.minutes", Integer.toString(Integer.MAX_VALUE));
        server = EmbeddedServer.start(place.resolve("data"), settings);
        clients = new Clients(plaintextAddress());
        admin = clients.admin();
    }

    String plaintextAddress() {
        return server.bootstrap().split(",", 2)[0];
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : new AutoCloseable[] {admin, server, link}) {
            if (resource != null) {
                resource.close();
            }
        }
    }

    @Test
    void partitionsKeepTheirOffsetsAndRecords() throws Exception {
        Map<TopicPartition, Long> starts = sample.offsets("starts.txt");
        Map<TopicPartition, Long> ends = sample.offsets("ends.txt");

        assertThat(listOffsets(starts.keySet(), OffsetSpec.earliest())).isEqualTo(starts);
        assertThat(listOffsets(ends.keySet(), OffsetSpec.latest())).isEqualTo(ends);
        for (String topic : List.of("plain", "onbucket", "young")) {
            long records = ends.entrySet().stream()
                    .filter(end -> end.getKey().topic().equals(topic))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            assertThat(read(topic, "read_uncommitted")).as(topic).hasSize((int) records);
        }
    }

    @Test
    void readCommittedSkipsAbortedTransactions() {
        assertThat(read("txn", "read_committed")).hasSize(1000).allMatch(value -> value.startsWith("kept-"));
        assertThat(read("txn", "read_uncommitted")).anyMatch(value -> value.startsWith("aborted-"));
    }

    @Test
    void theConsumerGroupKeepsItsOffsets() throws Exception {
        List<String> offsets = new ArrayList<>();
        admin.listConsumerGroupOffsets("readers")
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, committed) -> offsets.add(partition.partition() + " " + committed.offset()));

        assertThat(offsets).containsExactlyInAnyOrderElementsOf(sample.lines("readers.txt"));
    }

    @Test
    void theShareGroupKeepsItsLag() throws Exception {
        List<String> lags = new ArrayList<>();
        admin.listShareGroupOffsets(Map.of("queue", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("queue")
                .get()
                .forEach((partition, info) -> lags.add(partition.partition() + " " + lagOf(info)));

        assertThat(lags).containsExactlyInAnyOrderElementsOf(sample.lines("queue.txt"));
    }

    @Test
    void theUserKeepsItsPasswordAndQuota() throws Exception {
        assertThat(clusterIdAsAnn("example")).isEqualTo(clusterId);
        assertThatThrownBy(() -> clusterIdAsAnn("wrong")).hasCauseInstanceOf(SaslAuthenticationException.class);
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann")),
                        Map.of("producer_byte_rate", 1_048_576.0)));
    }

    @Test
    void tablesKeepTheirRows() throws Exception {
        assertThat(tableTotals()).isEqualTo(sample.lines("rows.txt").get(1));
    }

    @Test
    @Order(AFTER_READS)
    void partitionsAcceptNewWritesAtTheirEndOffsets() throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (Map.Entry<TopicPartition, Long> end :
                    sample.offsets("ends.txt").entrySet()) {
                TopicPartition partition = end.getKey();
                var record = new ProducerRecord<>(partition.topic(), partition.partition(), bytes("key"), bytes("new"));
                assertThat(producer.send(record).get().offset())
                        .as("%s", partition)
                        .isEqualTo(end.getValue());
            }
        }
    }

    @Test
    @Order(AFTER_READS)
    void aNewTransactionCommits() {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", "after-upgrade"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("txn", bytes("new")));
            producer.commitTransaction();
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(read("txn", "read_committed")).hasSize(1001).contains("new"));
    }

    @Test
    @Order(AFTER_READS)
    void newRecordsReachTheTables() throws Exception {
        Record replaced = rows("stock").get(0);
        long increased = (Long) replaced.getField("n") + 1000;
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("sales", bytes("{\"id\":1001,\"who\":{\"name\":\"new\"}}")))
                    .get();
            producer.send(new ProducerRecord<>("sales", bytes("not JSON"))).get();
            producer.send(new ProducerRecord<>(
                            "stock", bytes((String) replaced.getField("_key")), bytes("{\"n\":" + increased + "}")))
                    .get();
            producer.send(new ProducerRecord<>("stock", bytes("new"), bytes("{\"n\":7}")))
                    .get();
        }

        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(tableTotals()).isEqualTo("1001,2,151,1257"));
        assertThat(rows("sales").stream()
                        .map(row -> (Long) row.getField("id"))
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.rangeClosed(1, 1001).boxed().toList());
    }

    /** Runs {@code freshet table} as the user ann, and returns its output and errors. */
    String table(String command, String topic, String... options) throws IOException {
        Path config = Files.writeString(directory.resolve("ann.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=ann password=example;
                """);
        List<String> all = new ArrayList<>(
                List.of(command, "--topic", topic, "--http", server.http(), "--command-config", config.toString()));
        if (!command.equals("info") && !command.equals("convert")) {
            all.addAll(List.of("--bootstrap-server", saslAddress));
        }
        all.addAll(List.of(options));
        StringWriter out = new StringWriter();
        new CommandLine(new TableCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(all.toArray(String[]::new));
        return out.toString();
    }

    void raiseFeatureLevel(int level) throws Exception {
        admin.updateFeatures(
                        Map.of("freshet.version", new FeatureUpdate((short) level, FeatureUpdate.UpgradeType.UPGRADE)),
                        new UpdateFeaturesOptions())
                .all()
                .get();
    }

    private Map<TopicPartition, Long> listOffsets(Collection<TopicPartition> partitions, OffsetSpec spec)
            throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listOffsets(partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec)))
                .all()
                .get()
                .forEach((partition, info) -> offsets.put(partition, info.offset()));
        return offsets;
    }

    /** Returns the values of all records that are visible at the isolation level. */
    List<String> read(String topic, String isolationLevel) {
        return readByPartition(clients, topic, isolationLevel).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    static Map<Integer, List<String>> readByPartition(Clients clients, String topic, String isolationLevel) {
        Map<Integer, List<String>> values = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("isolation.level", isolationLevel, "fetch.max.wait.ms", "50"))) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> values.computeIfAbsent(record.partition(), partition -> new ArrayList<>())
                                .add(new String(record.value(), UTF_8)));
            }
        }
        return values;
    }

    /** Formats the lag as {@code kafka-share-groups.sh} does. */
    private static String lagOf(SharePartitionOffsetInfo info) {
        return info == null ? "-" : info.lag().map(String::valueOf).orElse("-");
    }

    private String clusterIdAsAnn(String password) throws Exception {
        Map<String, String> authentication = Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "SCRAM-SHA-512",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=ann password="
                                + password + ";");
        try (Admin ann = new Clients(saslAddress, authentication).admin()) {
            return ann.describeCluster().clusterId().get();
        }
    }

    Map<Object, Object> stock() throws IOException {
        return rows("stock").stream().collect(Collectors.toMap(row -> row.getField("_key"), row -> row.getField("n")));
    }

    /** Returns the columns of {@code rows.txt}: the row counts of the three tables and the sum of {@code n} in the upsert table. */
    String tableTotals() throws IOException {
        List<Record> stock = rows("stock");
        long sum = stock.stream().mapToLong(row -> (Long) row.getField("n")).sum();
        return rows("sales").size() + "," + rows("sales__dlq").size() + "," + stock.size() + "," + sum;
    }

    /** Reads a table with Iceberg's own REST client and reader. The SASL listener makes HTTP require authentication. */
    List<Record> rows(String table) throws IOException {
        List<Record> rows = new ArrayList<>();
        try (RESTCatalog catalog = new RESTCatalog()) {
            catalog.initialize(
                    "freshet",
                    Map.of(
                            "uri",
                            "http://" + server.http() + "/iceberg",
                            "io-impl",
                            ClientFiles.class.getName(),
                            "rest.auth.type",
                            "basic",
                            "rest.auth.basic.username",
                            "ann",
                            "rest.auth.basic.password",
                            "example"));
            try (CloseableIterable<Record> scan = IcebergGenerics.read(
                            catalog.loadTable(TableIdentifier.of("topics", table)))
                    .build()) {
                scan.forEach(rows::add);
            }
        }
        return rows;
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
