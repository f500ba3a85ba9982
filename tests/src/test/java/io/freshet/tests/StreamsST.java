// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Kafka Streams application with a state store, killed again and again, counts every record once. */
@Slow.Tools
class StreamsST {
    private static final int PARTITIONS = 2;
    private static final int KEYS = 10;
    private static final int ROUNDS = 3;
    private static final int RECORDS_PER_ROUND = 500;

    @TempDir
    Path directory;

    private Process application;

    @Test
    void outputEqualsInputHoweverOftenTheApplicationIsKilled() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "2"))) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic(CountingStream.INPUT, PARTITIONS, Map.of());
            clients.createTopic(CountingStream.OUTPUT, PARTITIONS, Map.of());
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of());
                    KafkaConsumer<String, Long> output = output(server.bootstrap())) {
                Map<String, List<Long>> counts = new HashMap<>();
                for (int round = 1; round <= ROUNDS; round++) {
                    startApplication(server.bootstrap());
                    for (int i = 0; i < RECORDS_PER_ROUND; i++) {
                        byte[] key = ("key-" + i % KEYS).getBytes(StandardCharsets.UTF_8);
                        producer.send(new ProducerRecord<>(CountingStream.INPUT, key, new byte[1]));
                    }
                    producer.flush();
                    // Killed in the middle, but for the last time.
                    int wanted = round * RECORDS_PER_ROUND - (round < ROUNDS ? RECORDS_PER_ROUND / 2 : 0);
                    Awaitility.await(wanted + " records are counted")
                            .atMost(Duration.ofSeconds(90))
                            .until(() -> read(output, counts) >= wanted);
                    application.destroyForcibly().waitFor();
                }
                Long[] each = LongStream.rangeClosed(1, ROUNDS * RECORDS_PER_ROUND / KEYS)
                        .boxed()
                        .toArray(Long[]::new);
                assertThat(counts).hasSize(KEYS);
                assertThat(counts.values())
                        .allSatisfy(numbers -> assertThat(numbers).containsExactly(each));
            }
        } finally {
            if (application != null) {
                application.destroyForcibly().waitFor();
            }
        }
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

    /** Adds what has come to {@code counts}; how many there are now. */
    private static int read(KafkaConsumer<String, Long> output, Map<String, List<Long>> counts) {
        for (ConsumerRecord<String, Long> record : output.poll(Duration.ofMillis(200))) {
            counts.computeIfAbsent(record.key(), key -> new ArrayList<>()).add(record.value());
        }
        return counts.values().stream().mapToInt(List::size).sum();
    }

    private void startApplication(String bootstrap) throws IOException {
        application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CountingStream.class.getName(),
                        bootstrap,
                        directory.resolve("state").toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("application.log").toFile()))
                .start();
    }
}
