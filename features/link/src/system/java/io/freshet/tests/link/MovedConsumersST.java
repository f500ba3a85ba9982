// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static io.freshet.tests.link.OwnLink.nextOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.KafkaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumers move from Apache Kafka at awkward moments, and continue where they were. */
@Slow.Link
class MovedConsumersST {
    private static KafkaProcess source;
    private static LinkedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = KafkaProcess.start(
                directory.resolve("kafka"),
                Map.of(
                        "share.coordinator.state.topic.replication.factor",
                        "1",
                        "share.coordinator.state.topic.min.isr",
                        "1",
                        "share.coordinator.state.topic.num.partitions",
                        "1"));
        cluster = new LinkedCluster(
                directory.resolve("freshet"),
                2,
                Map.of(
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "share.coordinator.state.topic.num.partitions",
                        "1",
                        "zone.routing",
                        "on"),
                LocalZones.parse("a,b"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        source.close();
    }

    @Test
    void aConsumerAheadOfTheCopyWaitsAndSeesTheEndOfTheSource() throws Exception {
        OwnLink link = OwnLink.create("ahead", source, cluster);
        link.limit(1);
        TopicPartition partition = link.add(link.topicWith(20));
        link.commit(source.admin(), partition, 15);
        OwnLink.write(cluster.bootstrap(), partition, 1, "all");
        long lastMs = source.admin()
                .listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
                .partitionResult(partition)
                .get()
                .timestamp();

        for (String zone : List.of("a", "b")) { // one of them is served by a proxy
            try (var consumer = link.consumer(cluster.bootstrap(), "freshet_az=" + zone)) {
                consumer.assign(List.of(partition));
                assertThat(consumer.endOffsets(List.of(partition))).containsValue(21L);
                assertThat(consumer.position(partition)).isEqualTo(15);
                assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
                assertThat(consumer.currentLag(partition)).hasValue(6);
            }
        }
        try (var consumer = link.consumer(cluster.bootstrap())) {
            consumer.assign(List.of(partition));
            assertThat(consumer.offsetsForTimes(Map.of(partition, lastMs)).values())
                    .extracting(found -> found.offset())
                    .containsExactly(20L);
            assertThat(consumer.position(partition)).isEqualTo(15);
            assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
            assertThat(consumer.currentLag(partition)).hasValue(6);

            link.limit(0);
            assertThat(nextOffset(consumer::poll, partition)).isEqualTo(15);
        }
    }

    @Test
    void aRunningGroupContinuesInATopicThatIsLinkedLater() throws Exception {
        OwnLink link = OwnLink.create("later", source, cluster);
        TopicPartition first = link.add(link.topicWith(5));
        TopicPartition second = link.topicWith(5);
        link.commit(source.admin(), first, 1);
        link.commit(source.admin(), second, 2);

        try (var consumer = link.consumer(cluster.bootstrap())) {
            consumer.subscribe(List.of(first.topic()));
            assertThat(nextOffset(consumer::poll, first)).isEqualTo(1);
            link.add(second);
            consumer.subscribe(List.of(first.topic(), second.topic()));
            assertThat(nextOffset(consumer::poll, second)).isEqualTo(2);

            link.succeed("switch");
            link.assertRejected("finish", "only the source stores some of their positions: later");
            consumer.commitSync();
            link.succeed("finish");
        }
        assertThat(cluster.admin().listGroups().all().get())
                .noneMatch(group -> group.groupId().startsWith("__"));
    }

    @Test
    void aGroupMovesInEitherDirectionOnlyAfterTheTransactionWithItsOffsets() throws Exception {
        OwnLink link = OwnLink.create("unstable", source, cluster);
        TopicPartition partition = link.add(link.topicWith(10));
        try (var first = link.beginCommit(cluster.bootstrap(), partition, 2)) {
            link.assertRejected("return", "A transaction has a pending offset for " + partition);
            first.abortTransaction();
        }

        try (var consumer = link.consumer(cluster.bootstrap());
                var producer = link.beginCommit(source.bootstrap(), partition, 4)) {
            assertThatThrownBy(() -> consumer.committed(Set.of(partition), Duration.ofSeconds(2)))
                    .isInstanceOf(TimeoutException.class);
            producer.commitTransaction();
            assertThat(consumer.committed(Set.of(partition))).containsValue(new OffsetAndMetadata(4));
        }

        try (var producer = link.beginCommit(cluster.bootstrap(), partition, 8)) {
            link.assertRejected("return", "A transaction has a pending offset for " + partition);
            producer.commitTransaction();
        }
        link.succeed("return");

        assertThat(link.committed(source.admin(), partition)).isEqualTo(8);
    }

    @Test
    @LongRun
    void aResetCountsInEitherCluster() throws Exception {
        OwnLink link = OwnLink.create("reset", source, cluster);
        TopicPartition partition = link.add(link.topicWith(10));
        try (var consumer = link.consumer(cluster.bootstrap())) {
            long offset = 10;
            for (Admin side : List.of(source.admin(), source.admin(), cluster.admin())) {
                link.commit(side, partition, --offset);
                assertThat(consumer.committed(Set.of(partition))).containsValue(new OffsetAndMetadata(offset));
            }
        }

        link.succeed("return");

        assertThat(link.committed(source.admin(), partition)).isEqualTo(7);
    }

    @Test
    void aShareGroupKeepsItsBacklogInBothOfItsTopics() throws Exception {
        OwnLink link = OwnLink.create("shared", source, cluster);
        TopicPartition first = link.add(link.topicWith(5));
        TopicPartition second = link.topicWith(5);
        eventually(() -> source.admin()
                .alterShareGroupOffsets(link.name(), Map.of(first, 1L, second, 2L))
                .all()
                .get());
        OwnLink.configure(
                source.admin(), ConfigResource.Type.GROUP, link.name(), "share.isolation.level", "read_committed");

        try (var consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", link.name()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(first.topic()));
            assertThat(nextOffset(consumer::poll, first)).isEqualTo(1);
            link.add(second);
            consumer.subscribe(List.of(first.topic(), second.topic()));
            assertThat(nextOffset(consumer::poll, second)).isEqualTo(2);
        }
        eventually(() -> assertThat(cluster.admin()
                        .describeConfigs(List.of(new ConfigResource(ConfigResource.Type.GROUP, link.name())))
                        .all()
                        .get()
                        .values())
                .extracting(config -> config.get("share.isolation.level").value())
                .containsExactly("read_committed"));
    }

    @Test
    @LongRun
    void aShareGroupThatIsResetToTheStartOffsetOfTheSourceReturnsToAllRecords() throws Exception {
        OwnLink link = OwnLink.create("share-reset", source, cluster);
        TopicPartition partition = link.add(link.topicWith(5));
        eventually(() -> source.admin()
                .alterShareGroupOffsets(link.name(), Map.of(partition, 0L))
                .all()
                .get());
        Map<String, Object> settings = Map.of("bootstrap.servers", source.bootstrap(), "group.id", link.name());
        Runnable readAtSource = () -> {
            try (var consumer =
                    new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(partition.topic()));
                assertThat(nextOffset(consumer::poll, partition)).isZero();
                consumer.commitSync();
            }
        };
        readAtSource.run();
        eventually(() -> cluster.admin()
                .alterShareGroupOffsets(link.name(), Map.of(partition, 0L))
                .all()
                .get());

        assertThat(link.run("return", false).succeeded()).isTrue();

        readAtSource.run();
    }

    @Test
    @LongRun
    void anUnselectedShareGroupStartsAsConfiguredAtTheSource() throws Exception {
        OwnLink link = OwnLink.create("configured", source, cluster);
        OwnLink.configure(
                source.admin(), ConfigResource.Type.GROUP, "unselected", "share.auto.offset.reset", "earliest");
        TopicPartition partition = link.add(link.topicWith(2));
        Batches.awaitEqual(source.admin(), cluster.admin(), partition.topic());

        try (var consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "unselected"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(partition.topic()));
            assertThat(nextOffset(consumer::poll, partition)).isZero();
        }
    }

    @Test
    @LongRun
    @Expects("Partition end offset fetch failed") // for the lag of the other tests' share groups
    void aConsumerWaitsForALostSourceAndThenContinuesAtTheEndOfTheCopy() throws Exception {
        OwnLink link = OwnLink.create("lost", source, cluster);
        link.limit(1);
        TopicPartition partition = link.add(link.topicWith(20));
        link.commit(source.admin(), partition, 15);
        eventually(() -> assertThat(link.committed(cluster.admin(), partition)).isEqualTo(15));
        source.kill();
        try (var consumer = link.consumer(cluster.bootstrap())) {
            consumer.assign(List.of(partition));
            assertThatThrownBy(() -> consumer.position(partition, Duration.ofSeconds(8)))
                    .isInstanceOf(TimeoutException.class);
            assertThatThrownBy(() -> consumer.endOffsets(List.of(partition), Duration.ofSeconds(6)))
                    .isInstanceOf(TimeoutException.class);

            assertThat(link.run("switch", true).succeeded()).isTrue();

            long position = consumer.position(partition);
            assertThat(position).isLessThan(15);
            assertThat(consumer.endOffsets(List.of(partition))).containsValue(position);
        } finally {
            source.start();
        }
    }
}
