// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.recovery.backup.Backup;
import io.freshet.recovery.backup.BackupPoint;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores several points of a running exactly-once job, whose brokers upload independently. Transaction n writes n and commits offset n + 1. */
@Slow.Storage
@LongRun
@Timeout(600)
class ConsistentPointsST {
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final int PARTITIONS = 3;
    private static final String UNVERIFIED = "may be ahead";
    private static final int POINTS = 6;
    private static final int PER_POINT = 30;

    @TempDir
    Path directory;

    @Test
    void version1() throws Exception {
        check((short) 1);
    }

    @Test
    void version2() throws Exception {
        check((short) 2);
    }

    /** Only transaction 1 writes to the stalled broker. The later ones are large enough to cause log compaction. */
    @Test
    void aBrokerWithStalledUploads() throws Exception {
        BackupFixture fixture = new BackupFixture(directory);
        try (Store store = Store.start(directory, "original-store");
                Store stalled = store.newEndpoint();
                Cluster cluster = Cluster.of(directory.resolve("nodes"), 2)
                        .environment(store.credentials())
                        .settings(Map.of(
                                "balance.enabled",
                                "false",
                                "wal.lanes",
                                "block",
                                "wal.lane",
                                "block",
                                "storage.upload.interval.ms",
                                "200",
                                "log.cleaner.backoff.ms",
                                "500",
                                "offsets.topic.num.partitions",
                                "1",
                                "transaction.state.log.num.partitions",
                                "1"))
                        .nodeSettings(node -> Map.of("storage.uri", (node.id() == 2 ? stalled : store).uri()))
                        .start();
                Admin admin = new Clients(cluster.bootstrap()).admin()) {
            cluster.awaitReady();
            Map<Integer, List<Integer>> first = Map.of(0, List.of(1));
            Map<String, String> compact = Map.of("cleanup.policy", "compact");
            admin.createTopics(List.of(
                            new NewTopic("__consumer_offsets", first).configs(compact),
                            new NewTopic("__transaction_state", first).configs(compact),
                            new NewTopic("in", first),
                            new NewTopic("rare", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            Clients clients = new Clients(cluster.bootstrap());
            try (KafkaProducer<byte[], byte[]> job = clients.producer(Map.of("transactional.id", "j".repeat(30_000)));
                    KafkaConsumer<byte[], byte[]> member = clients.consumer(Map.of("group.id", "job"))) {
                job.initTransactions();
                fixture.awaitMirrored(admin);
                stalled.inject(Fault.SLOW_DOWN);
                for (int n = 0; n < PER_POINT; n++) {
                    job.beginTransaction();
                    job.send(new ProducerRecord<>(n == 1 ? "rare" : "in", new byte[1]))
                            .get();
                    job.sendOffsetsToTransaction(Map.of(IN, new OffsetAndMetadata(n + 1)), member.groupMetadata());
                    job.commitTransaction();
                }
            }
            Threads.pause(Duration.ofSeconds(15)); // no compaction may happen
            fixture.backup().success();

            assertThat(fixture.restore("restored").success())
                    .contains("job in in-0 from 30 to 1.")
                    .doesNotContain(UNVERIFIED);

            stalled.heal();
            await().atMost(Duration.ofSeconds(90))
                    .until(() -> cluster.log(1).contains("__transaction_state-0 from offset"));
            fixture.backup().success();
            assertThat(fixture.restore("healed").success()).doesNotContain("moved back", UNVERIFIED);
        }
    }

    private void check(short version) throws Exception {
        BackupFixture fixture = new BackupFixture(directory);
        Map<String, String> settings = Map.of(
                "storage.uri", fixture.uri("original-store"),
                "storage.upload.interval.ms", "8000",
                "storage.upload.bytes", "1048576",
                "log.cleaner.backoff.ms", "3000",
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1");
        List<BackupPoint> points;
        try (Cluster cluster = Cluster.of(directory.resolve("nodes"), 3)
                        .settings(settings)
                        .start();
                Admin admin = new Clients(cluster.bootstrap()).admin();
                Backup backup = fixture.openBackup(Clock.system())) {
            cluster.awaitReady();
            admin.updateFeatures(
                            Map.of(
                                    "transaction.version",
                                    new FeatureUpdate(version, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
                            new UpdateFeaturesOptions())
                    .all()
                    .get();
            runJob(new Clients(cluster.bootstrap()), admin, backup);
            Threads.pause(Duration.ofSeconds(15)); // the workload ends with more than an upload interval of silence
            points = backup.run(Duration.ofDays(1)).points();
        }
        List<Long> offsets = new ArrayList<>();
        for (BackupPoint point : points) {
            offsets.add(restore(fixture, point));
        }
        assertThat(offsets).as("an idle job is not moved").endsWith((long) POINTS * PER_POINT);
        assertThat(offsets).anyMatch(offset -> offset > 0 && offset < POINTS * PER_POINT);
    }

    private static void runJob(Clients clients, Admin admin, Backup backup) throws Exception {
        clients.createTopic("in", 1, Map.of());
        admin.createTopics(List.of(
                        new NewTopic("out", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(2))),
                        new NewTopic("busy", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))))
                .all()
                .get();
        try (KafkaProducer<byte[], byte[]> plain = clients.producer(Map.of());
                KafkaProducer<byte[], byte[]> job = clients.producer(Map.of("transactional.id", "job"));
                KafkaConsumer<byte[], byte[]> member = clients.consumer(Map.of("group.id", "job"))) {
            for (int n = 0; n < POINTS * PER_POINT; n++) {
                plain.send(new ProducerRecord<>("in", new byte[10_000])).get();
            }
            job.initTransactions();
            for (int n = 0; n < POINTS * PER_POINT; n++) {
                job.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    job.send(new ProducerRecord<>("out", partition, null, new byte[n]))
                            .get();
                }
                job.sendOffsetsToTransaction(Map.of(IN, new OffsetAndMetadata(n + 1)), member.groupMetadata());
                // Each broker in turn uploads early, inside a transaction.
                plain.send(new ProducerRecord<>("busy", n / 22 % PARTITIONS, null, new byte[50_000]))
                        .get();
                job.commitTransaction();
                if (n == (POINTS - 2) * PER_POINT) {
                    compactAtOnce(admin);
                } else if (n % PER_POINT == PER_POINT - 1) {
                    clients.createTopic("mirrored-" + n, 1, Map.of());
                    backup.run(Duration.ofDays(1));
                }
            }
        }
    }

    private static void compactAtOnce(Admin admin) throws Exception {
        List<AlterConfigOp> set =
                List.of(new AlterConfigOp(new ConfigEntry("max.compaction.lag.ms", "1"), AlterConfigOp.OpType.SET));
        for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), set))
                    .all()
                    .get();
        }
    }

    /** Returns the job's offset. */
    private static long restore(BackupFixture fixture, BackupPoint point) throws Exception {
        String node = "point-" + point.number();
        String voter = "1@" + fixture.settings.get("controller.quorum.bootstrap.servers");
        fixture.settings.put("storage.upload.interval.ms", "8000");
        String report = fixture.restore(node, "--at", point.time().toString(), "--initial-controllers", voter)
                .success();
        if (point.number() <= POINTS - 2) {
            assertThat(report).doesNotContain(UNVERIFIED);
        }
        try (EmbeddedServer server = fixture.start(node);
                KafkaConsumer<byte[], byte[]> consumer = new Clients(server.bootstrap())
                        .consumer(Map.of(
                                "group.id",
                                "job",
                                "isolation.level",
                                "read_committed",
                                "enable.auto.commit",
                                "false"));
                KafkaProducer<byte[], byte[]> job =
                        new Clients(server.bootstrap()).producer(Map.of("transactional.id", "job"))) {
            job.initTransactions();
            OffsetAndMetadata committed = consumer.committed(Set.of(IN)).get(IN);
            assertThat(committed != null || point.number() <= PARTITIONS)
                    .as(report)
                    .isTrue();
            int offset = committed == null ? 0 : (int) committed.offset();
            List<Integer> counts = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                List<Integer> output = read(consumer, new TopicPartition("out", partition));
                assertThat(output.stream().limit(offset))
                        .as(report)
                        .isEqualTo(IntStream.range(0, offset).boxed().toList());
                counts.add(output.size());
            }
            System.out.println(node + ": offset " + offset + ", outputs " + counts + ", "
                    + report.lines().filter(line -> line.contains("moved back")).toList());
            return offset;
        }
    }

    private static List<Integer> read(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        long endOffset = consumer.endOffsets(List.of(partition)).get(partition);
        List<Integer> output = new ArrayList<>();
        while (consumer.position(partition) < endOffset) {
            consumer.poll(Duration.ofMillis(100)).forEach(read -> output.add(read.value().length));
        }
        return output;
    }
}
