// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.copy.CopyStatus;
import io.freshet.link.copy.CopyStatuses;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.Phase;
import io.freshet.tests.DirectConnection;
import io.freshet.tests.Directories;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.KafkaProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies from a genuine Kafka broker, which is its own because some tests change its files. */
@LongRun
@Slow.Link
@SuppressWarnings("NullAway.Init")
class CopyingST {
    @TempDir
    static Path dir;

    private static KafkaProcess source;
    private static LinkedCluster cluster;
    private static Link link;

    @BeforeAll
    static void start() throws Exception {
        source = KafkaProcess.start(
                Files.createDirectory(dir.resolve("source")), Map.of("log.cleaner.backoff.ms", "200"));
        cluster = new LinkedCluster(Files.createDirectory(dir.resolve("target")), 1, Map.of());
        link = cluster.putLink(source, Link.Selection.NONE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        source.close();
    }

    @Test
    void copiesEveryCodecUnchangedAndContinuesAfterARestart() throws Exception {
        String topic = source.createTopic("codecs", 3, Map.of());
        cluster.putTopic(source, topic, Map.of("max.message.bytes", "100", "message.timestamp.type", "LogAppendTime"));
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            produce(topic, 300, Map.of("compression.type", codec, "partitioner.ignore.keys", true, "batch.size", 500));
        }
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);

        cluster.brokers.stop(1);
        produce(topic, 100, Map.of());
        cluster.brokers.start(1);

        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        assertThat(statuses(topic)).hasSize(3).allMatch(status -> status.endsAt(status.sourceEndOffset()));
    }

    @Test
    void keepsTheGapsOfACompactedTopic() throws Exception {
        String topic = source.createTopic(
                "compacted",
                1,
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(
                                topic, 0, 1_000L * (i + 1), i % 5 == 2 ? "own" + i : "shared", "v" + i))
                        .get();
            }
        }
        eventually(() -> assertThat(Batches.of(source.admin(), topic).get(0)).hasSize(8));

        cluster.putTopic(source, topic, Map.of("cleanup.policy", "compact"));

        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        cluster.brokers.stop(1);
        cluster.brokers.start(1);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
    }

    @Test
    void followsTheSourcesStartAndReportsWhatItDeletedFirst() throws Exception {
        String topic = source.createTopic("start", 1, Map.of());
        produce(topic, 100, Map.of("linger.ms", 10_000));
        deleteBefore(source.admin(), topic, 37);

        cluster.putTopic(source, topic, Map.of());
        awaitRange(topic, 37, 100);
        Batches.assertEqual(source.admin(), cluster.admin(), topic);
        deleteBefore(cluster.admin(), topic, 50);
        awaitRange(topic, 50, 100);

        cluster.brokers.stop(1);
        produce(topic, 100, Map.of());
        deleteBefore(source.admin(), topic, 200);
        cluster.brokers.start(1);

        awaitRange(topic, 200, 200);
        assertThat(statuses(topic).get(0).skipped()).contains("100 to 199");
        produce(topic, 5, Map.of());
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
    }

    @Test
    void routineDeletionsCauseNoUploads() throws Exception {
        String topic = source.createTopic("purged", 1, Map.of());
        cluster.putTopic(source, topic, Map.of());
        long before = dataObjects();

        for (int end = 10; end <= 50; end += 10) {
            produce(topic, 10, Map.of());
            awaitRange(topic, end - 10, end);
            deleteBefore(cluster.admin(), topic, end);
            awaitRange(topic, end, end);
        }

        assertThat(dataObjects() - before)
                .as("a scheduled upload and a merge at most")
                .isLessThanOrEqualTo(2);
        cluster.brokers.stop(1);
        cluster.brokers.start(1);
        awaitRange(topic, 50, 50);
        assertThat(dataObjects()).isPositive();
    }

    private static long dataObjects() throws IOException {
        return Directories.walkAlive(dir.resolve("target")).stream()
                .filter(path -> path.toString().matches(".*/data/\\p{XDigit}{4}/\\p{XDigit}{16}"))
                .count();
    }

    @Test
    void followsTransactionsAndAbortsAnOpenOneOnlyAfterASwitch() throws Exception {
        String topic = source.createTopic("transactions", 1, Map.of());
        try (KafkaProducer<String, String> producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (String outcome : List.of("commit", "abort", "commit", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, outcome)).get();
                if (outcome.equals("commit")) {
                    producer.commitTransaction();
                } else if (outcome.equals("abort")) {
                    producer.abortTransaction();
                }
            }
            cluster.putTopic(source, topic, Map.of());
            awaitRange(topic, 0, 7);
            cluster.brokers.stop(1);
            cluster.brokers.start(1);

            Batches.awaitEqual(source.admin(), cluster.admin(), topic);
            awaitRange(topic, 0, 7);
            assertThat(statuses(topic).get(0).lastStableOffset()).isEqualTo(6);
            assertThat(committed(topic, 6)).containsExactly("commit", "commit");

            LinkStore store = cluster.store();
            store.change(store.current())
                    .put(requireNonNull(store.current().topic(topic))
                            .next(Phase.SWITCHED, 0, "lost")
                            .withoutWayBack())
                    .commit()
                    .get();
            assertThat(committed(topic, 8)).containsExactly("commit", "commit");
        }
    }

    @Test
    void copiesAHighStartAndStopsWhenTheSourceIsReplaced() throws Exception {
        String high = source.createTopic("high", 1, Map.of());
        String truncated = source.createTopic("truncated", 1, Map.of());
        String recreated = source.createTopic("recreated", 1, Map.of());
        for (String topic : List.of(high, truncated, recreated)) {
            produce(topic, 10, Map.of());
        }
        for (String topic : List.of(truncated, recreated)) {
            cluster.putTopic(source, topic, Map.of());
            awaitRange(topic, 0, 10);
        }

        source.kill();
        emptyLog(high, 5_000_000_000L);
        emptyLog(truncated, 0);
        source.start();
        produce(high, 10, Map.of());
        produce(truncated, 20, Map.of());
        source.admin().deleteTopics(List.of(recreated)).all().get();
        eventually(() -> source.admin()
                .createTopics(List.of(new NewTopic(recreated, 1, (short) 1)))
                .all()
                .get());
        cluster.putTopic(source, high, Map.of());

        awaitRange(high, 5_000_000_000L, 5_000_000_010L);
        for (int run = 0; run < 2; run++) {
            Batches.awaitEqual(source.admin(), cluster.admin(), high);
            for (String topic : List.of(truncated, recreated)) {
                eventually(() -> assertThat(statuses(topic))
                        .singleElement()
                        .matches(status -> status.state() == CopyStatus.State.DIVERGED && status.endOffset() == 10));
            }
            if (run == 0) {
                cluster.brokers.stop(1);
                cluster.brokers.start(1);
            }
        }
    }

    @Test
    void obeysARateLimitUntilItIsRemoved() throws Exception {
        String topic = source.createTopic("limited", Integer.getInteger("freshet.link.partitions", 20), Map.of());
        produce(topic, 100_000, Map.of("batch.size", 2_000));
        limit(10_000);
        cluster.putTopic(source, topic, Map.of());

        eventually(() -> assertThat(copied(topic)).isPositive());
        await().during(Duration.ofSeconds(2)).until(() -> copied(topic) < 20_000);
        limit(0);

        eventually(() -> assertThat(copied(topic)).isEqualTo(100_000));
    }

    private static long copied(String topic) throws IOException {
        return statuses(topic).stream().mapToLong(CopyStatus::endOffset).sum();
    }

    private static void limit(long bytesPerSecond) throws Exception {
        LinkStore store = cluster.store();
        Link next = new Link(
                link.name(), link.bootstrap(), link.sourceClusterId(), "", link.selection(), bytesPerSecond, 0);
        assertThat(store.change(store.current()).put(next).commit().get()).isTrue();
    }

    /** Replaces the files of the stopped source's partition with an empty segment. */
    private static void emptyLog(String topic, long startOffset) throws IOException {
        Path directory;
        try (Stream<Path> paths = Files.walk(dir.resolve("source"))) {
            directory = paths.filter(path -> path.endsWith(topic + "-0"))
                    .findFirst()
                    .orElseThrow();
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> !path.endsWith("partition.metadata")).toList()) {
                Files.delete(file);
            }
        }
        Files.createFile(directory.resolve("%020d.log".formatted(startOffset)));
    }

    private static void awaitRange(String topic, long start, long end) {
        TopicPartition partition = new TopicPartition(topic, 0);
        eventually(() -> {
            assertThat(statuses(topic)).singleElement().matches(status -> status.endsAt(end));
            assertThat(cluster.admin()
                            .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isEqualTo(start);
        });
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions()
                .untilAsserted(check);
    }

    private static List<CopyStatus> statuses(String topic) throws IOException {
        EnvelopeRequestData request = new EnvelopeRequestData()
                .setRequestData(ByteBuffer.wrap(
                        PeerRequest.encode(new PeerRequest("link-copy-status", Map.of("link", link.name())))))
                .setRequestPrincipal(new byte[0])
                .setClientHostAddress(new byte[0]);
        try (DirectConnection connection = new DirectConnection(cluster.bootstrap(), Duration.ofSeconds(30))) {
            EnvelopeResponseData response =
                    (EnvelopeResponseData) connection.sendRequest(ApiKeys.ENVELOPE, (short) 0, request);
            return PeerRequest.decode(response.responseData(), CopyStatuses.Report.class).partitions().stream()
                    .filter(status -> status.topic().equals(topic))
                    .toList();
        }
    }

    private static void deleteBefore(Admin admin, String topic, long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private static void produce(String topic, int count, Map<String, Object> settings) throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        try (KafkaProducer<String, String> producer = producer(settings)) {
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, "key" + i, "value" + i)));
            }
        }
        for (Future<?> result : sent) {
            result.get();
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", source.bootstrap());
        // Otherwise a later batch can overtake the first one while the source opens a new partition, and the first is
        // lost (KAFKA-15591).
        all.put("max.in.flight.requests.per.connection", 1);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static List<String> committed(String topic, long endOffset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            eventually(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                assertThat(consumer.position(partition)).isEqualTo(endOffset);
            });
        }
        return values;
    }
}
