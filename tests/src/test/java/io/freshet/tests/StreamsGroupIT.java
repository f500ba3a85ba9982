// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Kafka Streams application whose tasks are assigned by the broker's group coordinator. */
@Timeout(180)
class StreamsGroupIT {
    private static final int PARTITIONS = 4;
    private static final int KEYS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void instancesJoinAndLeaveAndEachRecordCountsOnce() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(
                        directory.resolve("data"),
                        Map.of(
                                "offsets.topic.num.partitions", "1",
                                "transaction.state.log.num.partitions", "2",
                                "group.streams.initial.rebalance.delay.ms", "0",
                                "group.streams.min.heartbeat.interval.ms", "100",
                                "group.streams.heartbeat.interval.ms", "300"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic(CountingStream.INPUT, PARTITIONS, Map.of());
            clients.createTopic(CountingStream.OUTPUT, PARTITIONS, Map.of());
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of());
                    KafkaConsumer<String, Long> output = output(server.bootstrap());
                    KafkaStreams first = instance(server, "first")) {
                Map<String, Long> counts = new HashMap<>();
                first.start();
                count(producer, output, counts, 1);
                try (KafkaStreams second = instance(server, "second")) {
                    second.start();
                    await("both have tasks").atMost(TIMEOUT).until(() -> tasks(first) == 2 && tasks(second) == 2);
                    count(producer, output, counts, 2);
                    assertThat(admin.describeStreamsGroups(List.of(CountingStream.GROUP))
                                    .all()
                                    .get(30, TimeUnit.SECONDS)
                                    .get(CountingStream.GROUP)
                                    .members())
                            .hasSize(2);
                }
                await("the first has all tasks again").atMost(TIMEOUT).until(() -> tasks(first) == PARTITIONS);
                count(producer, output, counts, 3);
            }
            assertThat(admin
                            .listStreamsGroupOffsets(Map.of(
                                    CountingStream.GROUP,
                                    new org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec()))
                            .partitionsToOffsetAndMetadata(CountingStream.GROUP)
                            .get(30, TimeUnit.SECONDS)
                            .values()
                            .stream()
                            .mapToLong(offset -> offset.offset())
                            .sum())
                    .as("markers of transactions count as offsets only in topics that are written with them")
                    .isEqualTo(3 * KEYS);
            admin.deleteStreamsGroups(List.of(CountingStream.GROUP)).all().get(30, TimeUnit.SECONDS);
            assertThat(admin.listGroups().all().get(30, TimeUnit.SECONDS)).isEmpty();
        }
    }

    private KafkaStreams instance(EmbeddedServer server, String name) {
        return CountingStream.create(
                server.bootstrap(), directory.resolve(name).toString(), Map.of("group.protocol", "streams"));
    }

    private static int tasks(KafkaStreams instance) {
        return instance.metadataForLocalThreads().stream()
                .mapToInt(thread -> thread.activeTasks().size())
                .sum();
    }

    /** Sends one record of each key, and waits until each has been counted {@code wanted} times, one after the other. */
    private static void count(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<String, Long> output,
            Map<String, Long> counts,
            long wanted) {
        for (int i = 0; i < KEYS; i++) {
            producer.send(new ProducerRecord<>(
                    CountingStream.INPUT, ("key-" + i).getBytes(StandardCharsets.UTF_8), new byte[1]));
        }
        producer.flush();
        await("every key has " + wanted).atMost(TIMEOUT).until(() -> {
            for (ConsumerRecord<String, Long> record : output.poll(Duration.ofMillis(200))) {
                Long before = counts.put(record.key(), record.value());
                assertThat(record.value()).isEqualTo(before == null ? 1 : before + 1);
            }
            return counts.size() == KEYS && counts.values().stream().allMatch(count -> count == wanted);
        });
    }

    private static KafkaConsumer<String, Long> output(String bootstrap) {
        KafkaConsumer<String, Long> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed"),
                new StringDeserializer(),
                new LongDeserializer());
        List<TopicPartition> partitions = Workload.partitionsOf(CountingStream.OUTPUT, PARTITIONS);
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        return consumer;
    }
}
