// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code freshet storage repair}, and backups and restores of damaged stores. Consumers decide what is left. */
@Timeout(240)
class RepairIT {
    private static final TopicPartition LOG = new TopicPartition("log", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern LOST = Pattern.compile("Lost.* log-0: offsets (\\d+) to (\\d+)");

    @TempDir
    Path directory;

    private BackupFixture fixture;

    @BeforeEach
    void configure() throws IOException {
        fixture = new BackupFixture(directory);
        fixture.settings.put("storage.compaction.enable", "false");
        fixture.settings.put("storage.block.bytes", "4096");
        fixture.settings.put("storage.audit.requests.per.second", "1000000");
    }

    @Test
    void theAuditFindsDamageThatTheBackupRepairs() throws Exception {
        try (EmbeddedServer server = fixture.start("original")) {
            fixture.copy("original-store/meta", "stale/meta");
            write(server, "first", "second");
            fixture.backup().success();
            Map<Long, String> before = read(server);
            Files.delete(objectWith("original-store", "first"));
            flip(objectWith("original-store", "second"), 100);
            awaitDamaged(server, 2);
            await().atMost(TIMEOUT)
                    .until(() -> server.text("/api/status").contains("2 missing or damaged data objects"));

            assertThat(repair(server).failure()).contains("Unreadable log-0: offsets 0 to 1");
            assertThat(repair(server, "--bucket", fixture.uri("backup"), "--accept-loss")
                            .failure())
                    .contains("is not the object store");
            assertThat(repair(server, "--from", fixture.uri("original-store")).failure())
                    .contains("is not a backup");
            assertThat(repair(server, "--bucket", fixture.uri("stale"), "--from", fixture.uri("backup"))
                            .failure())
                    .contains("is an older copy");
            assertThat(fixture.run(
                                    "restore-topic",
                                    "log",
                                    "--as",
                                    "copy",
                                    "--http",
                                    server.http(),
                                    "--bucket",
                                    fixture.uri("stale"),
                                    "--from",
                                    fixture.uri("backup"))
                            .failure())
                    .contains("another store than the cluster's");
            assertThat(repair(server, "--from", fixture.uri("backup")).success())
                    .contains("No record was lost");
            awaitDamaged(server, 0);
            assertThat(read(server)).isEqualTo(before);
            fixture.run("fsck", "--deep", "--http", server.http()).success();
        }
    }

    @Test
    void damageThatOnlyADeepCheckFindsIsReportedUntilItIsRepaired() throws Exception {
        fixture.settings.put("storage.audit.requests.per.second", "0");
        try (EmbeddedServer server = fixture.start("original")) {
            write(server, "first", "second");
            fixture.backup().success();
            flip(objectWith("original-store", "first"), 100);

            assertThat(fixture.run("fsck", "--deep", "--http", server.http()).failure())
                    .contains("storage repair --deep");
            awaitDamaged(server, 1);
            flip(objectWith("original-store", "second"), 100);
            assertThat(repair(server, "--deep").failure()).contains("--deep --from BACKUP", "--deep --accept-loss");
            awaitDamaged(server, 2);
            assertThat(repair(server, "--from", fixture.uri("backup")).success())
                    .contains("No record was lost");
            awaitDamaged(server, 0);
        }
    }

    @Test
    @Slow.Storage
    void theLostOffsetsOfADeletedTopicAreListedUnderItsName() throws Exception {
        fixture.settings.put("undo.retention.ms", "3600000");
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            write(server, "first", "second");
            admin.deleteTopics(List.of(LOG.topic())).all().get();
            await().atMost(TIMEOUT).until(() -> server.text("/api/deleted").contains(LOG.topic()));
            Files.delete(objectWith("original-store", "first"));
            assertThat(repair(server).failure()).contains("Unreadable deleted log-0: offsets 0 to 0");
        }
        fixture.backup().failure();
        assertThat(fixture.restore("restored").failure()).contains("deleted log-0: offsets 0 to 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "sync"})
    @Slow.Storage
    void theCopiesOfTheMetadataAreWrittenAgain(String mode) throws Exception {
        fixture.settings.put("metadata.mirror", mode);
        fixture.settings.put("storage.audit.requests.per.second", "0");
        Path meta = directory.resolve("original-store/meta");
        try (EmbeddedServer server = fixture.start("original")) {
            write(server, "first");
            flip(meta.resolve("owner"), 20);
            flip(newest("/log/"), 20);
            assertThat(repair(server).success()).contains("meta/owner: ", "metadata mirror", "No record was lost");
            Files.delete(meta.resolve("cluster"));
            Files.delete(newest("/snapshot/"));
            assertThat(repair(server).success()).contains("meta/cluster: ", "metadata mirror");
            assertThat(repair(server).success()).contains("No damage");
        }
        if (mode.equals("async")) {
            flip(newest("/log/"), 20);
            fixture.start("original").close();
        }
        fixture.backup().success();
        fixture.restore("restored").success();
        try (EmbeddedServer server = fixture.start("restored")) {
            assertThat(read(server)).containsOnlyKeys(0L);
        }
    }

    @Test
    void aStoreThatHasLostAllObjectsIsRepairedAndKeepsItsBackup() throws Exception {
        fixture.settings.put("storage.audit.requests.per.second", "0");
        Path store = directory.resolve("original-store");
        try (EmbeddedServer server = fixture.start("original")) {
            write(server, "first");
            fixture.backup().success();
            for (String key : fixture.files("original-store").keySet()) {
                Files.deleteIfExists(store.resolve(key));
            }
            assertThat(fixture.backup().failure()).contains("storage repair --from");

            Path volume = Files.move(store, directory.resolve("unmounted"));
            Files.createDirectory(store);
            repair(server, "--accept-loss").failure();
            assertThat(store).isEmptyDirectory();
            Files.delete(store);
            Files.move(volume, store);

            assertThat(repair(server, "--from", fixture.uri("backup")).success())
                    .contains("meta/owner: ", "meta/cluster: ", "No record was lost");
            fixture.backup().success();
        }
        try (EmbeddedServer server = fixture.start("original")) {
            assertThat(read(server)).containsOnlyKeys(0L);
        }
    }

    @Test
    @Slow.Storage
    void aFailedAuditOfTheMetadataDoesNotPreventTheRepairOfData() throws Exception {
        fixture.settings.put("storage.audit.requests.per.second", "0");
        try (EmbeddedServer server = fixture.start("original")) {
            write(server, "first", "second");
            Files.delete(objectWith("original-store", "first"));
            Path unwritable = directory.resolve("original-store/meta/cluster");
            Files.delete(unwritable);
            Files.createFile(Files.createDirectory(unwritable).resolve("file"));
            assertThat(repair(server, "--accept-loss").failure())
                    .contains("Lost log-0: offsets 0 to 0", "were not repaired");
            assertThat(read(server)).containsOnlyKeys(1L);
        }
    }

    private Path newest(String kind) throws IOException {
        return Directories.walkAlive(directory.resolve("original-store/meta")).stream()
                .filter(file -> file.toString().matches(".*" + kind + "[0-9a-f-]+"))
                .max(Path::compareTo)
                .orElseThrow();
    }

    @Test
    @Slow.Storage
    void partitionsAndGroupsThatLostTheirNewestObjectReturn() throws Exception {
        fixture.settings.put("storage.audit.requests.per.second", "0");
        String clusterId;
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            clusterId = admin.describeCluster().clusterId().get();
            write(server, "first", "second", "third");
            for (int offset = 1; offset <= 2; offset++) {
                admin.alterConsumerGroupOffsets("group", Map.of(LOG, new OffsetAndMetadata(offset, "commit-" + offset)))
                        .all()
                        .get();
                fixture.awaitMirrored(admin);
            }
        }
        Files.delete(objectWith("original-store", "third"));
        Files.delete(objectWith("original-store", "commit-2"));
        assertThat(fixture.backup().failure()).contains("The newest point has everything else");
        assertThat(fixture.restore("restored").failure()).contains("log-0: offsets 2 to 2", "--accept-loss");
        assertThat(fixture.restore("restored", "--accept-loss").code()).isEqualTo(3);
        try (EmbeddedServer server = fixture.start("restored")) {
            assertUsableAfterLoss(server);
        }

        fixture.run(
                        "claim",
                        "--bucket",
                        fixture.uri("original-store"),
                        "--cluster-id",
                        clusterId,
                        "--accept-loss",
                        "1000000")
                .success();
        try (EmbeddedServer server = fixture.start("original")) {
            awaitDamaged(server, 2);
            assertThat(repair(server, "--accept-loss").success())
                    .contains("Lost log-0: offsets 2 to 2", "Lost __consumer_offsets-0");
            awaitDamaged(server, 0);
            assertUsableAfterLoss(server);
            fixture.backup().success();
        }
    }

    @Test
    @Slow.Storage
    void aRepairKeepsTheBlocksOfEitherCopyAndATransactionThatSpansTheGap() throws Exception {
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin();
                KafkaProducer<byte[], byte[]> producer =
                        new Clients(server.bootstrap()).producer(Map.of("transactional.id", "long"))) {
            write(server, "first");
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : List.of("second", "third")) {
                send(producer, value);
                fixture.awaitMirrored(admin);
            }
            fixture.backup().success();
            producer.commitTransaction();
            for (String store : List.of("original-store", "backup")) {
                Path third = objectWith(store, "third");
                flip(third, Files.readString(third, StandardCharsets.ISO_8859_1).indexOf("third"));
            }
            Path first = objectWith("original-store", "first");
            Files.write(first, new byte[(int) Files.size(first)]);
            flip(objectWith("backup", "first"), 0);

            assertThat(repair(server, "--deep", "--from", fixture.uri("backup"), "--accept-loss")
                            .success())
                    .containsOnlyOnce("Lost")
                    .contains("Lost log-0: offsets 2 to 2");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(read(server)).containsOnlyKeys(0L, 1L));
        }
    }

    private void assertUsableAfterLoss(EmbeddedServer server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        assertThat(read(server)).containsOnlyKeys(0L, 1L);
        try (Admin admin = clients.admin();
                KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            assertThat(admin.listConsumerGroupOffsets("group")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsEntry(LOG, new OffsetAndMetadata(1, "commit-1"));
            send(producer, "fourth");
        }
        assertThat(read(server)).containsOnlyKeys(0L, 1L, 3L);
        fixture.run("fsck", "--deep", "--http", server.http()).success();
    }

    /** Gaps remove markers too, but no aborted record may appear, and no committed one may disappear unreported. */
    @Test
    @Slow.Storage
    void exactlyTheReportedRecordsOfInterleavedTransactionsAreLost() throws Exception {
        Random random = new Random(Long.getLong("freshet.seed", 1));
        fixture.settings.put("storage.delete.grace.ms", "100");
        Map<Long, String> expected;
        try (EmbeddedServer server = fixture.start("original")) {
            writeTransactions(server, random);
            expected = read(server);
            int written = expected.size();
            for (int round = 0; round < 12; round++) {
                List<Long> ids = new ObjectMapper()
                        .readTree(server.text("/api/storage/objects")).findValuesAsText("objectId").stream()
                                .map(Long::valueOf)
                                .toList();
                Path object = directory
                        .resolve("original-store")
                        .resolve(ObjectKeys.dataKey(ids.get(random.nextInt(ids.size()))));
                int sizeBytes = (int) Files.size(object);
                switch (round % 4) {
                    case 0 -> flip(object, random.nextInt(sizeBytes));
                    case 1 -> flip(object, sizeBytes - 1);
                    case 2 -> Files.write(object, Arrays.copyOf(Files.readAllBytes(object), random.nextInt(sizeBytes)));
                    default -> Files.delete(object);
                }
                String output = repair(server, "--deep", "--accept-loss").success();
                assertThat(output).contains(round % 4 == 1 ? "No record was lost" : "Repaired");
                LOST.matcher(output)
                        .results()
                        .forEach(lost -> LongStream.rangeClosed(
                                        Long.parseLong(lost.group(1)), Long.parseLong(lost.group(2)))
                                .forEach(expected::remove));
                assertThat(read(server)).as(output).isEqualTo(expected);
            }
            assertThat(expected).isNotEmpty().hasSizeLessThan(written);
        }
        try (EmbeddedServer server = fixture.start("original")) {
            assertThat(read(server)).isEqualTo(expected);
            fixture.run("fsck", "--deep", "--http", server.http()).success();
        }
    }

    private void writeTransactions(EmbeddedServer server, Random random) throws Exception {
        write(server, "first");
        Clients clients = new Clients(server.bootstrap());
        List<KafkaProducer<byte[], byte[]>> producers = Stream.of("a", "b", "c", "d")
                .map(id -> clients.producer(Map.of("transactional.id", id, "linger.ms", "0")))
                .toList();
        try (Admin admin = clients.admin()) {
            producers.forEach(KafkaProducer::initTransactions);
            producers.forEach(KafkaProducer::beginTransaction);
            for (int step = 0; step < 300; step++) {
                KafkaProducer<byte[], byte[]> producer = producers.get(random.nextInt(producers.size()));
                send(producer, step + " ".repeat(1000));
                if (random.nextInt(4) == 0) {
                    if (random.nextBoolean()) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                    producer.beginTransaction();
                }
                if (step % 25 == 0) {
                    fixture.awaitMirrored(admin);
                }
            }
            producers.forEach(KafkaProducer::commitTransaction);
            await().atMost(TIMEOUT)
                    .until(() -> admin.listTransactions().all().get().stream()
                            .allMatch(listed -> listed.state().toString().startsWith("Complete")));
            fixture.awaitMirrored(admin);
        } finally {
            producers.forEach(KafkaProducer::close);
        }
    }

    /** Creates the topic, with one object for each value. */
    private void write(EmbeddedServer server, String... values) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic(LOG.topic(), 1, Map.of());
        try (Admin admin = clients.admin();
                KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (String value : values) {
                send(producer, value);
                fixture.awaitMirrored(admin);
            }
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String value) throws Exception {
        producer.send(new ProducerRecord<>(LOG.topic(), value.getBytes(StandardCharsets.UTF_8)))
                .get();
    }

    private static Map<Long, String> read(EmbeddedServer server) {
        Map<Long, String> values = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = new Clients(server.bootstrap())
                .consumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "20"))) {
            consumer.assign(List.of(LOG));
            consumer.seek(LOG, 0);
            long end = Collections.max(consumer.endOffsets(List.of(LOG)).values());
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(read -> values.put(
                                        read.offset(), new String(read.value(), StandardCharsets.UTF_8).strip()));
                        return consumer.position(LOG) == end;
                    });
        }
        return values;
    }

    private BackupFixture.Result repair(EmbeddedServer server, String... options) {
        return fixture.run(Stream.concat(Stream.of("repair", "--http", server.http()), Stream.of(options))
                .toArray(String[]::new));
    }

    private static void awaitDamaged(EmbeddedServer server, int objects) {
        await().atMost(TIMEOUT).until(() -> server.metric("freshet_storage_damaged_objects") == objects);
    }

    private Path objectWith(String store, String text) throws IOException {
        for (String key : fixture.files(store + "/data").keySet()) {
            Path object = directory.resolve(store + "/data").resolve(key);
            if (Files.readString(object, StandardCharsets.ISO_8859_1).contains(text)) {
                return object;
            }
        }
        throw new AssertionError("No object contains " + text);
    }

    private static void flip(Path object, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        bytes[position] ^= 1;
        Files.write(object, bytes);
    }
}
