// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.EncodedObject;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentContent;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code freshet storage fsck} and {@code dump}, against damaged WAL slots, lost objects and objects that overlap. */
@Timeout(120)
@Slow.Storage
class StorageFsckIT {
    private static final String TOPIC = "log";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int RECORDS = 12;

    private final ObjectMapper json = new ObjectMapper();

    @TempDir
    Path directory;

    private Path bucket;
    private Path map;

    @BeforeEach
    void createDirectories() throws IOException {
        bucket = Files.createDirectory(directory.resolve("bucket"));
        map = Files.writeString(
                directory.resolve("map.json"), "[{\"streamId\":1,\"topic\":\"" + TOPIC + "\",\"partition\":0}]");
    }

    private record Result(int code, String output, String errors) {}

    private static Result storage(String... arguments) {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int code = new CommandLine(new StorageCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(errors))
                .execute(arguments);
        return new Result(code, output.toString(), errors.toString());
    }

    private EmbeddedServer start(Path data, Path store, String lane) {
        return start(data, store, lane, Map.of());
    }

    private EmbeddedServer start(Path data, Path store, String lane, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("storage.uri", store.toUri().toString());
        settings.put("wal.lanes", lane);
        settings.put("wal.lane", lane);
        settings.put("metadata.mirror", "off");
        settings.put("storage.upload.interval.ms", "600000");
        settings.put("wal.s3.puts.per.second", "1000");
        return EmbeddedServer.start(data, settings);
    }

    /** Each record is a batch, and in the s3 lane a slot, of its own. */
    private static void produce(EmbeddedServer server, int records) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (int i = 0; i < records; i++) {
                byte[] value = ("record " + System.nanoTime()).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
            }
        }
    }

    /** Offset and value of every record. */
    private static List<String> consume(EmbeddedServer server) {
        List<String> seen = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = new Clients(server.bootstrap()).consumer(Map.of())) {
            consumer.assign(List.of(PARTITION));
            long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
            consumer.seekToBeginning(List.of(PARTITION));
            while (consumer.position(PARTITION) < end) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(30))) {
                    seen.add(record.offset() + " " + new String(record.value(), StandardCharsets.UTF_8));
                }
            }
        }
        return seen;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.comparing(file -> file.getFileName().toString()))
                    .toList();
        }
    }

    private static void flip(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 4;
        Files.write(file, bytes);
    }

    /** What a crash leaves of the bucket. */
    private Path crashImage() throws IOException {
        Path image = directory.resolve("image");
        for (Path file : files(bucket)) {
            Path copy = image.resolve(bucket.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        return image;
    }

    private Result rebuild(Path store, Path data, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "fsck",
                "--rebuild",
                "--bucket",
                store.toUri().toString(),
                "--data",
                data.toString(),
                "--map",
                map.toString()));
        arguments.addAll(List.of(more));
        return storage(arguments.toArray(String[]::new));
    }

    @Test
    void fsckOfARunningNodeFindsMissingDamagedAndStrangeSlots() throws Exception {
        try (EmbeddedServer server = start(directory.resolve("data"), bucket, "s3")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            produce(server, RECORDS);
            Result clean = storage("fsck", "--http", server.http(), "--deep", "--output", "json");
            assertThat(clean.code()).as(clean.toString()).isZero();
            assertThat(json.readTree(clean.output()).get("wals").asLong()).isEqualTo(1);
            assertThat(json.readTree(clean.output()).get("slots").asLong()).isGreaterThanOrEqualTo(RECORDS);

            List<Path> slots = files(bucket.resolve("wal"));
            String intact = slots.get(1).toString();
            assertThat(storage("dump", intact).code()).isZero();
            Files.delete(slots.get(2));
            Files.copy(slots.get(4), slots.get(3), StandardCopyOption.REPLACE_EXISTING);
            flip(slots.get(5), 150);
            Path last = slots.get(slots.size() - 1);
            Files.delete(last);

            Result shallow = storage("fsck", "--http", server.http());
            assertThat(shallow.code()).isEqualTo(1);
            assertThat(shallow.output())
                    .contains("MISSING " + keyOf(slots.get(2)), "MISSING " + keyOf(last), "3 findings")
                    .contains("DAMAGED " + keyOf(slots.get(3)), "its slot tag", "slot 3");
            Result deep = storage("fsck", "--http", server.http(), "--deep", "--output", "json");
            JsonNode findings = json.readTree(deep.output()).get("findings");
            assertThat(findings.findValuesAsText("key")).contains(keyOf(slots.get(5)));

            Result dump = storage(
                    "dump", keyOf(slots.get(3)), "--bucket", bucket.toUri().toString());
            assertThat(dump.code()).isEqualTo(1);
            assertThat(dump.output()).contains("header at position 24: its slot tag");
            assertThat(storage("dump", slots.get(3).toString()).code())
                    .as("a file in a store's folder has its key in its path")
                    .isEqualTo(1);
        }
    }

    private String keyOf(Path file) {
        return bucket.relativize(file).toString();
    }

    @Test
    void slotsOfASealedWalAreVerifiedUpToItsSeal() throws Exception {
        Path image;
        Path data = directory.resolve("data");
        try (EmbeddedServer server = start(data, bucket, "s3")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            produce(server, RECORDS);
            image = crashImage();
        }
        Path rebuilt = directory.resolve("rebuilt");
        assertThat(rebuild(image, rebuilt).code()).isZero();
        try (EmbeddedServer server = start(rebuilt, image, "s3")) {
            assertThat(consume(server)).hasSize(RECORDS);
            Result clean = storage("fsck", "--http", server.http(), "--deep", "--output", "json");
            assertThat(clean.code()).as(clean.toString()).isZero();
            assertThat(json.readTree(clean.output()).get("slots").asLong())
                    .as("records and the fence")
                    .isGreaterThan(RECORDS);
            Path slot = files(image.resolve("wal")).get(4);
            Files.delete(slot);
            Result found = storage("fsck", "--http", server.http());
            assertThat(found.code()).isEqualTo(1);
            assertThat(found.output())
                    .contains("MISSING " + image.relativize(slot))
                    .contains("1 findings");
        }
    }

    @Test
    void walsOfOtherNodesCountAfterARebuild() throws Exception {
        List<String> before;
        Path image;
        try (EmbeddedServer server = start(directory.resolve("data"), bucket, "s3")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            produce(server, RECORDS);
            before = consume(server);
            image = crashImage();
        }
        Path rebuilt = directory.resolve("rebuilt");
        assertThat(rebuild(image, rebuilt, "--node-id", "2").code()).isZero();
        for (int start = 0; start < 2; start++) {
            try (EmbeddedServer server = start(rebuilt, image, "s3", Map.of("node.id", "2"))) {
                assertThat(consume(server)).isEqualTo(before);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "damaged", "strange"})
    void lossInTheWalIsAcceptedOnlyWhenAsked(String loss) throws Exception {
        Path image;
        List<String> before;
        try (EmbeddedServer server = start(directory.resolve("data"), bucket, "s3")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            produce(server, RECORDS);
            before = consume(server);
            image = crashImage();
        }
        List<Path> slots = files(image.resolve("wal"));
        Path victim = slots.get(7);
        switch (loss) {
            case "missing" -> Files.delete(victim);
            case "damaged" -> flip(victim, 150);
            default -> Files.copy(slots.get(6), victim, StandardCopyOption.REPLACE_EXISTING);
        }
        Path rebuilt = directory.resolve("rebuilt");
        Result rejected = rebuild(image, rebuilt);
        assertThat(rejected.code()).isEqualTo(1);
        assertThat(rejected.output()).contains("MISSING stream 1", "Nothing was written");
        assertThat(rebuilt).doesNotExist();
        Result accepted = rebuild(image, rebuilt, "--accept-loss");
        assertThat(accepted.code()).as(accepted.toString()).isEqualTo(1);
        assertThat(accepted.output()).contains("Wrote the metadata", "keep all records");
        try (EmbeddedServer server = start(rebuilt, image, "s3")) {
            assertThat(consume(server)).isEqualTo(before.subList(0, 7));
            produce(server, 3);
            assertThat(consume(server)).hasSize(10).containsAll(before.subList(0, 7));
        }
        try (EmbeddedServer server = start(rebuilt, image, "s3")) {
            assertThat(consume(server)).as("after one more start").hasSize(10);
        }
    }

    @Test
    void aSlotThatTheBucketLostStopsTheStartUntilItIsRestoredOrDiscarded() throws Exception {
        Path image;
        List<String> before;
        try (EmbeddedServer server = start(directory.resolve("data"), bucket, "s3")) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
            produce(server, RECORDS);
            before = consume(server);
            image = crashImage();
        }
        Path rebuilt = directory.resolve("rebuilt");
        assertThat(rebuild(image, rebuilt).code()).isZero();
        Path lost = files(image.resolve("wal")).get(7);
        Files.delete(lost);
        String key = image.relativize(lost).toString();
        assertThatThrownBy(() -> start(rebuilt, image, "s3"))
                .hasMessageContaining("'" + key + "' of an S3 WAL is missing")
                .hasMessageContaining("freshet storage end-wal " + key + " --accept-loss --bucket 'file:");
        String[] command = {"end-wal", key, "--bucket", image.toUri().toString(), "--accept-loss"};
        Result requested = storage(Arrays.copyOf(command, 4));
        assertThat(requested.code()).as(requested.toString()).isEqualTo(1);
        assertThat(requested.output()).contains("Nothing was written");
        assertThat(lost).doesNotExist();
        Result ended = storage(command);
        assertThat(ended.code()).as(ended.toString()).isZero();
        try (EmbeddedServer server = start(rebuilt, image, "s3")) {
            assertThat(consume(server)).isEqualTo(before.subList(0, 7));
        }
        Result again = storage(command);
        assertThat(again.code()).as("there is nothing to give up").isNotZero();
    }

    /** The ID and the explicit configuration of each topic, with its number of partitions. */
    private record TopicState(Uuid id, int partitions, Map<String, String> configs) {}

    private static TopicState describe(Admin admin, String topic) throws Exception {
        TopicDescription description =
                admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> configs = new HashMap<>();
        admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .forEach(entry -> configs.put(entry.name(), entry.value()));
        return new TopicState(description.topicId(), description.partitions().size(), configs);
    }

    private long savedStream(String topic, int partition) throws IOException {
        for (JsonNode entry : json.readTree(map.toFile())) {
            if (entry.get("topic").asText().equals(topic)
                    && entry.get("partition").asInt() == partition) {
                return entry.get("streamId").asLong();
            }
        }
        throw new AssertionError("The map lacks " + topic + "-" + partition);
    }

    /** With this group protocol, offsets are committed and fetched by topic ID once the consumer has the topic's metadata. */
    private static KafkaConsumer<byte[], byte[]> member(EmbeddedServer server) {
        return new Clients(server.bootstrap())
                .consumer(Map.of("group.id", "billing", "group.protocol", "consumer", "enable.auto.commit", "false"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRebuildKeepsRecordsAndOffsetsWhateverTheBrokerDefaults(boolean isMapSaved) throws Exception {
        String offsets = "__consumer_offsets";
        List<String> before;
        TopicState log;
        TopicState offsetsTopic;
        Path image;
        try (EmbeddedServer server =
                        start(directory.resolve("data"), bucket, "s3", Map.of("offsets.topic.num.partitions", "7"));
                Admin admin = new Clients(server.bootstrap()).admin();
                KafkaConsumer<byte[], byte[]> consumer = member(server)) {
            new Clients(server.bootstrap()).createTopic(TOPIC, 2, Map.of());
            produce(server, RECORDS);
            before = consume(server);
            consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(7)));
            log = describe(admin, TOPIC);
            offsetsTopic = describe(admin, offsets);
            Result saved = storage("map", "--http", server.http(), "--file", map.toString());
            assertThat(saved.output()).as(saved.toString()).contains("9 partitions");
            image = crashImage();
        }
        if (!isMapSaved) { // no topic IDs, a partition without a stream, and only the group's partition of the offsets
            // topic
            int partition = Utils.abs("billing".hashCode()) % 7;
            Files.writeString(map, """
                    [{"streamId": %d, "topic": "log", "partition": 0}, {"topic": "log", "partition": 1},
                     {"streamId": %d, "topic": "__consumer_offsets", "partition": %d}]
                    """.formatted(savedStream(TOPIC, 0), savedStream(offsets, partition), partition));
        }
        Path rebuilt = directory.resolve("rebuilt");
        Map<String, String> settings = Map.of(
                "node.id", "3",
                "process.roles", "broker,controller",
                "listeners", "PLAINTEXT://127.0.0.1:0,QUORUM://127.0.0.1:0",
                "controller.listener.names", "QUORUM",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,QUORUM:PLAINTEXT",
                "log.dirs", rebuilt.toString(),
                "offsets.topic.num.partitions", isMapSaved ? "50" : "7",
                "log.retention.ms", "1",
                "log.retention.bytes", "1",
                "log.cleanup.policy", "compact,delete");
        Path config = Files.write(
                directory.resolve("server.properties"),
                Stream.concat(
                                settings.entrySet().stream().map(Object::toString),
                                Stream.of(
                                        "storage.uri=" + image.toUri(),
                                        "controller.quorum.bootstrap.servers=127.0.0.1:9093"))
                        .toList());
        Result result = storage(
                "fsck",
                "--rebuild",
                "--config",
                config.toString(),
                "--map",
                map.toString(),
                "--add-scram",
                "SCRAM-SHA-512=[name=admin,password=secret]");
        assertThat(result.code()).as(result.toString()).isZero();
        assertThat(result.output()).contains("node 3", "bin/freshet-server-start.sh " + config);
        assertThat(result.errors()).doesNotContain("WARNING");

        try (EmbeddedServer server = start(rebuilt, image, "s3", settings);
                Admin admin = new Clients(server.bootstrap()).admin();
                KafkaConsumer<byte[], byte[]> consumer = member(server)) {
            consumer.assign(List.of(PARTITION));
            assertThat(consumer.endOffsets(List.of(PARTITION))).containsEntry(PARTITION, (long) RECORDS);
            assertThat(consumer.committed(Set.of(PARTITION))).containsEntry(PARTITION, new OffsetAndMetadata(7));
            assertThat(consume(server)).isEqualTo(before);
            assertThat(describe(admin, TOPIC))
                    .isEqualTo(new TopicState(
                            log.id(),
                            2,
                            Map.of("retention.ms", "-1", "retention.bytes", "-1", "cleanup.policy", "delete")));
            assertThat(describe(admin, offsets))
                    .usingRecursiveComparison()
                    .ignoringFields("id")
                    .isEqualTo(offsetsTopic);
            assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("admin");
            try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
                assertThat(producer.send(new ProducerRecord<>(TOPIC, 1, null, new byte[1]))
                                .get()
                                .offset())
                        .isZero();
            }
        }
    }

    @Test
    void aRebuildRejectsAnInvalidCredentialWithoutPrintingIt() {
        Path rebuilt = directory.resolve("rebuilt");
        Result result = rebuild(bucket, rebuilt, "--add-scram", "SCRAM-SHA-256=name=admin,password=hunter2");
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.errors()).contains("--add-scram value 1").doesNotContain("hunter2");
        assertThat(rebuilt).doesNotExist();
    }

    /** Three lives of a server, each with an epoch and an object of its own; returns what a consumer saw. */
    private List<String> liveThrice() throws Exception {
        Path data = directory.resolve("data");
        List<String> seen = List.of();
        for (int life = 0; life < 3; life++) {
            try (EmbeddedServer server = start(data, bucket, "block")) {
                if (life == 0) {
                    new Clients(server.bootstrap()).createTopic(TOPIC, 1, Map.of());
                }
                produce(server, 10);
                seen = consume(server);
            }
        }
        return seen;
    }

    /** What the block WAL alone holds was written under a leader epoch that no object has seen. */
    @Test
    void aSurvivingBlockWalCountsAfterARebuild() throws Exception {
        liveThrice();
        Path data = directory.resolve("data");
        start(data, bucket, "block").close();
        Path rebuilt = directory.resolve("rebuilt");
        List<String> before;
        Path image;
        Path wal = directory.resolve("volume");
        try (EmbeddedServer server = start(data, bucket, "block")) {
            produce(server, 5);
            before = consume(server);
            image = crashImage();
            Files.copy(data.resolve("wal/block.wal"), wal);
        }
        assertThat(before).hasSize(35);
        assertThat(rebuild(image, rebuilt).output()).contains("log-0: stream 1, offsets [0, 30)");
        Files.copy(wal, Files.createDirectories(rebuilt.resolve("wal")).resolve("block.wal"));
        for (int life = 0; life < 2; life++) {
            try (EmbeddedServer server = start(rebuilt, image, "block")) {
                assertThat(consume(server)).isEqualTo(before);
            }
        }
    }

    @Test
    void aLostObjectIsAcceptedOnlyWhenAsked() throws Exception {
        List<String> before = liveThrice();
        List<Path> objects = files(bucket.resolve("data"));
        assertThat(objects).hasSize(3);
        Files.delete(objects.get(1));
        Path rebuilt = directory.resolve("rebuilt");
        Result rejected = rebuild(bucket, rebuilt);
        assertThat(rejected.code()).isEqualTo(1);
        assertThat(rejected.output()).contains("GAP stream 1 [10, 20)", "Nothing was written");
        assertThat(rebuilt).doesNotExist();
        Result accepted = rebuild(bucket, rebuilt, "--accept-loss");
        assertThat(accepted.code()).isEqualTo(1);
        assertThat(accepted.output()).contains("log-0: stream 1, offsets [20, 30)", "Wrote the metadata");
        try (EmbeddedServer server = start(rebuilt, bucket, "block")) {
            assertThat(consume(server)).isEqualTo(before.subList(20, 30));
            produce(server, 1);
            assertThat(consume(server).get(10)).startsWith("30 ");
        }
    }

    @Test
    void aDamagedObjectIsLeftOutWhenLossIsAccepted() throws Exception {
        List<String> before = liveThrice();
        flip(files(bucket.resolve("data")).get(2), 150);
        Path rebuilt = directory.resolve("rebuilt");
        assertThat(rebuild(bucket, rebuilt, "--deep").output()).contains("DAMAGED data/", "Nothing was written");
        assertThat(rebuild(bucket, rebuilt, "--deep", "--accept-loss").output()).contains("offsets [0, 20)");
        try (EmbeddedServer server = start(rebuilt, bucket, "block")) {
            assertThat(consume(server)).isEqualTo(before.subList(0, 20));
            produce(server, 1);
            assertThat(consume(server)).hasSize(21);
            Result clean = storage("fsck", "--http", server.http());
            assertThat(clean.code()).as(clean.toString()).isZero();
        }
    }

    @Test
    void objectsThatOverlapBecomeTheSameLog() throws Exception {
        List<String> before = liveThrice();
        List<ObjectIndex> found = new ArrayList<>();
        List<ByteBuffer> batches = new ArrayList<>();
        for (Path file : files(bucket.resolve("data"))) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            ObjectIndex index =
                    ObjectIndex.verify(Long.parseLong(file.getFileName().toString(), 16), bytes);
            found.add(index);
            batches.addAll(batches(index, bytes));
        }
        assertThat(batches).hasSize(30);
        List<EpochStart> history = found.get(2).segments().get(0).checkpoint().epochStarts();
        assertThat(history).extracting(EpochStart::startOffset).containsExactly(0L, 10L, 20L);
        byte[] producers = found.get(1).segments().get(0).checkpoint().producerState();

        // a compaction's output that ends within the second object, a fenced owner's orphan, and a second upload of a
        // tail
        write(5000, batches.subList(0, 15), history.subList(0, 2), producers);
        write(5001, moved(batches.subList(0, 15), 10), history.subList(0, 1), producers);
        write(5002, batches.subList(25, 30), history, producers);

        Path rebuilt = directory.resolve("rebuilt");
        Result result = rebuild(bucket, rebuilt, "--deep");
        assertThat(result.code()).as(result.toString()).isZero();
        assertThat(result.output()).contains("offsets [0, 30) in 3 segments", "3 of 6 objects");
        try (EmbeddedServer server = start(rebuilt, bucket, "block")) {
            assertThat(consume(server)).isEqualTo(before);
            produce(server, 1);
            assertThat(consume(server).get(30)).startsWith("30 ");
            Result clean = storage("fsck", "--http", server.http(), "--deep");
            assertThat(clean.code()).as(clean.toString()).isZero();
        }
    }

    private static List<ByteBuffer> batches(ObjectIndex index, ByteBuffer object) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (BlockEntry block : index.blocks()) {
            ByteBuffer rest = object.slice((int) block.position() + ObjectFormat.BLOCK_HEADER_BYTES, block.dataBytes());
            while (rest.hasRemaining()) {
                int size = 12 + rest.getInt(rest.position() + 8);
                batches.add(rest.slice(rest.position(), size));
                rest.position(rest.position() + size);
            }
        }
        return batches;
    }

    /** The same batches at other offsets; Kafka's CRC does not cover these. */
    private static List<ByteBuffer> moved(List<ByteBuffer> batches, long by) {
        return batches.stream()
                .map(batch -> {
                    ByteBuffer copy = ByteBuffer.allocate(batch.limit())
                            .put(batch.duplicate())
                            .flip();
                    return copy.putLong(0, batch.getLong(0) + by);
                })
                .toList();
    }

    private void write(long objectId, List<ByteBuffer> batches, List<EpochStart> history, byte[] producers)
            throws IOException {
        long start = batches.get(0).getLong(0);
        long end = start + batches.size();
        ObjectEncoder encoder = new ObjectEncoder(objectId, 1, 1 << 20);
        encoder.add(new SegmentContent(
                1,
                start,
                end,
                batches.stream()
                        .map(batch -> SharedBytes.unpooled(batch.duplicate()))
                        .toList(),
                new SegmentCheckpoint(end, history, producers, List.of())));
        EncodedObject object = encoder.finish();
        ByteBuffer bytes = ByteBuffer.allocate((int) object.sizeBytes());
        object.body().forEach(part -> bytes.put(part.duplicate()));
        Path file = bucket.resolve(ObjectKeys.dataKey(objectId));
        Files.createDirectories(file.getParent());
        Files.write(file, bytes.array());
    }
}
