// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.server.WalDevices;
import io.freshet.cli.table.TableCommand;
import io.freshet.table.store.ClientFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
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
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Opens a data directory that release 0.2.0 wrote and checks its content with real clients. The tests share one server, so those that
 * write run last. {@link OwnBlockWalIT} opens the sample of 0.1.0.
 *
 * <p>Iceberg metadata contains absolute paths, so the unmodified sample is linked to the path where it was written.
 */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleasedDataIT {
    private static final int AFTER_READS = Order.DEFAULT + 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static ReleasedSample sample;
    private static FixedPathLink link;
    private static SmallServer server;
    private static Clients clients;
    private static Admin admin;
    private static String saslAddress;

    @BeforeAll
    static void start() throws Exception {
        sample = ReleasedSample.unpack("e6ab8356", directory);
        Path place = Path.of(sample.lines("place.txt").get(0));
        link = FixedPathLink.create(place, sample.directory());
        saslAddress = "127.0.0.1:" + FreshetProcess.freePort();
        Map<String, String> settings = new HashMap<>();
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
        server = SmallServer.start(place.resolve("data"), 0, WalDevices.ofThisMachine(), settings);
        clients = new Clients(server.bootstrap());
        admin = clients.admin();
    }

    @AfterAll
    static void stop() throws Exception {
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
        assertThat(clusterIdAsAnn("example")).isEqualTo("wCX4usBrQ8aSUEBFb97prg");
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

    @Test
    @Order(AFTER_READS + 1)
    void theUpsertTableIsConvertedWhileItIsPublished() throws Exception {
        Map<Object, Object> expected = stock();

        assertThat(table("convert", "stock")).contains("now deletes rows by position");

        assertThat(stock()).isEqualTo(expected);
        assertThat(expected.remove("k2")).isNotNull();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("stock", bytes("k2"), null)).get();
        }
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(stock()).isEqualTo(expected));
        assertThat(table("convert", "stock")).contains("already deletes rows by position");
        assertThat(table("verify", "stock")).contains("Sound: ");
        assertThat(table("convert", "stock", "--deletes", "keys")).contains("deletes rows by key");
    }

    /** A broker of the release would write wrong rows to a table with the new column types. */
    @Test
    @Order(AFTER_READS + 2)
    void tablesGetTheNewColumnTypesOnlyAfterTheFeatureLevelIsRaised() throws Exception {
        String event = """
                {"schema":{"type":"struct","fields":[{"type":"string","field":"op"},{"type":"struct","field":"after","fields":
                [{"type":"int32","name":"io.debezium.time.Date","field":"born"}]}]},"payload":{"op":"c","after":{"born":1}}}""";
        clients.createTopic(
                "people",
                1,
                Map.of(
                        "table.enable",
                        "true",
                        "table.value.format",
                        "json",
                        "table.envelope",
                        "debezium",
                        "table.lag.ms",
                        "200"));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("people", bytes(event))).get();
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(table("info", "people"))
                        .containsPattern("born +long +date")
                        .contains("freshet table rewrite --topic people"));
        assertThat(table("info", "people", "--output", "json")).contains("wrongColumns", "rightType");
        assertThat(table("rewrite", "people")).contains("requires freshet.version 4");
        await().atMost(TIMEOUT).until(() -> !rows("people").isEmpty());
        assertThat(rows("people").get(0).getField("born")).isEqualTo(1L);
        String totals = tableTotals();

        admin.updateFeatures(
                        Map.of("freshet.version", new FeatureUpdate((short) 4, FeatureUpdate.UpgradeType.UPGRADE)),
                        new UpdateFeaturesOptions())
                .all()
                .get();

        for (String topic : List.of("people", "sales", "stock")) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(table("rewrite", topic)).contains("Rewrote topics." + topic));
            assertThat(table("verify", topic)).contains("Sound: ");
        }
        assertThat(rows("people").get(0).getField("born")).isEqualTo(LocalDate.ofEpochDay(1));
        assertThat(table("info", "people")).doesNotContain("rewrite");
        assertThat(tableTotals()).isEqualTo(totals);
    }

    /** Runs {@code freshet table} as the user ann, and returns its output and errors. */
    private static String table(String command, String topic, String... options) throws IOException {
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

    private static Map<TopicPartition, Long> listOffsets(Collection<TopicPartition> partitions, OffsetSpec spec)
            throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listOffsets(partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec)))
                .all()
                .get()
                .forEach((partition, info) -> offsets.put(partition, info.offset()));
        return offsets;
    }

    /** Returns the values of all records that are visible at the isolation level. */
    private static List<String> read(String topic, String isolationLevel) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("isolation.level", isolationLevel, "fetch.max.wait.ms", "50"))) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(new String(record.value(), UTF_8)));
            }
        }
        return values;
    }

    /** Formats the lag as {@code kafka-share-groups.sh} does. */
    private static String lagOf(SharePartitionOffsetInfo info) {
        return info == null ? "-" : info.lag().map(String::valueOf).orElse("-");
    }

    private static String clusterIdAsAnn(String password) throws Exception {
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

    private static Map<Object, Object> stock() throws IOException {
        return rows("stock").stream().collect(Collectors.toMap(row -> row.getField("_key"), row -> row.getField("n")));
    }

    /** Returns the columns of {@code rows.txt}: the row counts of the three tables and the sum of {@code n} in the upsert table. */
    private static String tableTotals() throws IOException {
        List<Record> stock = rows("stock");
        long sum = stock.stream().mapToLong(row -> (Long) row.getField("n")).sum();
        return rows("sales").size() + "," + rows("sales__dlq").size() + "," + stock.size() + "," + sum;
    }

    /** Reads a table with Iceberg's own REST client and reader. The SASL listener makes HTTP require authentication. */
    private static List<Record> rows(String table) throws IOException {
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

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
