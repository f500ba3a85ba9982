// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.ReadingGroup.Library;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes and undeletes a topic of three broker processes, while producers write and Java and librdkafka groups read. */
@Slow.Cluster
@Slow.Storage
class UndeleteST {
    private static final String TOPIC = "orders";
    private static final List<TopicPartition> PARTITIONS = Workload.partitionsOf(TOPIC, 6);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Map<String, String> SETTINGS = Map.of(
            "auto.create.topics.enable", "false",
            "group.initial.rebalance.delay.ms", "0",
            "group.consumer.min.heartbeat.interval.ms", "500",
            "group.consumer.heartbeat.interval.ms", "500");

    /** Marks the records of the re-created topic, which do not count as read. */
    private static final byte[] PIPELINE_KEY = {1};

    @TempDir
    Path temp;

    private final List<ReadingGroup> groups = new ArrayList<>();
    private Cluster cluster;
    private Clients clients;
    private Admin admin;
    private Workload writers;

    @BeforeEach
    void startUnderLoad() throws Exception {
        ForeignClients.recentPython();
        cluster = Cluster.of(temp.resolve("nodes"), 3).settings(SETTINGS).start();
        clients = new Clients(cluster.bootstrap());
        admin = clients.admin();
        clients.createTopic(TOPIC, PARTITIONS.size(), Map.of());
        writers = clients.workload(PARTITIONS).producers(2, 400).start();
        writers.awaitProgress();
        for (Library library : Library.values()) {
            for (String protocol : List.of("classic", "consumer")) {
                ReadingGroup group = new ReadingGroup(clients, TOPIC, library, protocol);
                admin.alterConsumerGroupOffsets(
                                group.id(),
                                PARTITIONS.stream()
                                        .collect(Collectors.toMap(
                                                partition -> partition, partition -> new OffsetAndMetadata(0))))
                        .all()
                        .get();
                groups.add(group);
                group.start();
            }
        }
        for (ReadingGroup group : groups) {
            await(group.id() + " commits")
                    .atMost(TIMEOUT)
                    .until(() -> !committed(group).containsValue(0L));
        }
    }

    @AfterEach
    void stop() throws Exception {
        try (Cluster stopped = cluster;
                Admin closed = admin) {
            if (writers != null && stopped != null && closed != null) {
                writers.abort();
                stopGroups();
            }
        }
    }

    @Test
    void aReCreatedTopicIsReplacedAndItsGroupsContinue() throws Exception {
        Map<String, Map<TopicPartition, Long>> committedBefore = new HashMap<>();
        for (ReadingGroup group : groups) {
            committedBefore.put(group.id(), committed(group));
        }
        deleteTopic();
        writers.abort();
        clients.createTopic(TOPIC, PARTITIONS.size(), Map.of());
        // The new topic is longer, so that its committed offsets would skip records of the old one.
        long pipelineRecords = 2_000 + 2 * groups.get(0).endOffset(0);
        write(PIPELINE_KEY, pipelineRecords);
        awaitAssigned(true);

        Command rejected = undelete("--replace");
        assertThat(rejected.code()).as("%s", rejected).isNotZero();
        assertThat(rejected.errors()).contains("Stop their consumers").contains(committedBefore.keySet());
        stopGroups();
        requireComplete(undelete("--replace"));

        write(null, 10);
        Map<String, Map<TopicPartition, Long>> restored = new HashMap<>();
        for (ReadingGroup group : groups) {
            restored.put(group.id(), committed(group));
            group.start();
        }
        verify();
        for (ReadingGroup group : groups) {
            committedBefore
                    .get(group.id())
                    .forEach((partition, offset) -> assertThat(group.resumedOffset(partition.partition()))
                            .as("%s in %s", group.id(), partition)
                            .isEqualTo(restored.get(group.id()).get(partition))
                            .isGreaterThanOrEqualTo(offset));
        }

        requireComplete(undelete("--as", "pipeline"));
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            consumer.assign(Workload.partitionsOf("pipeline", PARTITIONS.size()));
            List<byte[]> keys = new ArrayList<>();
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> keys.add(record.key()));
                return keys.size() >= pipelineRecords * PARTITIONS.size();
            });
            assertThat(keys).allSatisfy(key -> assertThat(key).isEqualTo(PIPELINE_KEY));
        }
    }

    @Test
    @LongRun
    void runningProducersAndGroupsContinue() throws Exception {
        // Without an assignment, the consumers have no positions, and must fetch their offsets again.
        deleteTopic();
        awaitAssigned(false);
        requireComplete(undelete());
        writers.awaitProgress();
        awaitAssigned(true);

        deleteTopic();
        requireComplete(undelete());
        writers.awaitProgress();
        verify();
    }

    @Test
    @LongRun
    @Expects("deleted topics .*CoordinatorLoadInProgressException") // DeletedTopicOffsets moves them after the load
    void aDeletionAfterALeaderIsKilledSurvivesARestartOfTheCluster() throws Exception {
        int leader = admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .partitions()
                .get(0)
                .leader()
                .id();
        writers.awaitProgress();
        cluster.kill(leader);
        deleteTopic();
        writers.abort();
        stopGroups();
        cluster.ids().stream().filter(id -> id != leader).forEach(cluster::kill);
        cluster.ids().forEach(cluster::start);
        cluster.awaitReady();

        requireComplete(undelete());
        write(null, 10);
        groups.forEach(ReadingGroup::start);
        verify();
    }

    private void deleteTopic() throws Exception {
        admin.deleteTopics(List.of(TOPIC)).all().get();
    }

    private Command undelete(String... options) throws Exception {
        List<String> arguments =
                new ArrayList<>(List.of("topic", "undelete", TOPIC, "--bootstrap-server", cluster.bootstrap()));
        arguments.addAll(List.of(options));
        return Command.run(120, Map.of(), "freshet", arguments.toArray(String[]::new));
    }

    private static void requireComplete(Command undelete) {
        assertThat(undelete.code()).as("%s", undelete).isZero();
        assertThat(undelete.output()).contains("Undeleted topic").doesNotContain("Warning");
    }

    /** Writes {@code count} records to each partition. */
    private void write(byte[] key, long count) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (TopicPartition partition : PARTITIONS) {
                for (int i = 0; i < count; i++) {
                    sent.add(producer.send(new ProducerRecord<>(TOPIC, partition.partition(), key, new byte[1])));
                }
            }
        }
        for (Future<RecordMetadata> record : sent) {
            record.get();
        }
    }

    private Map<TopicPartition, Long> committed(ReadingGroup group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group.id())
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        assertThat(offsets).as("offsets of %s", group.id()).containsOnlyKeys(PARTITIONS);
        return offsets;
    }

    private void awaitAssigned(boolean isAssigned) {
        for (ReadingGroup group : groups) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(admin.describeConsumerGroups(List.of(group.id()))
                                    .all()
                                    .get()
                                    .get(group.id())
                                    .members())
                            .as(group.id())
                            .flatMap(member -> member.assignment().topicPartitions())
                            .hasSize(isAssigned ? PARTITIONS.size() : 0));
        }
    }

    private void stopGroups() throws Exception {
        groups.forEach(ReadingGroup::requestStop);
        for (ReadingGroup group : groups) {
            group.stop();
        }
    }

    /** Every acknowledged record is at its offset, and every group has read every offset. */
    private void verify() throws Exception {
        writers.verify();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            consumer.endOffsets(PARTITIONS).forEach((partition, endOffset) -> {
                for (ReadingGroup group : groups) {
                    await().atMost(TIMEOUT)
                            .pollDelay(Duration.ZERO)
                            .untilAsserted(() -> assertThat(group.firstUnreadOffset(partition.partition()))
                                    .as(
                                            "first unread offset of %s in %s, which it has read up to %d",
                                            group.id(), partition, group.endOffset(partition.partition()))
                                    .isEqualTo(endOffset));
                }
            });
        }
    }
}
