// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.link.state.Phase;
import io.freshet.tests.DirectConnection;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.KafkaProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producers write to linked topics through Freshet, with Apache Kafka as the source. */
@LongRun
@Slow.Link
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ForwardingST {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private KafkaProcess source;
    private LinkedCluster cluster;
    private KafkaProducer<String, String> olderThanLink;

    @BeforeAll
    void link(@TempDir Path directory) throws Exception {
        source = KafkaProcess.shared();
        cluster = new LinkedCluster(Files.createDirectory(directory.resolve("freshet")), 2, Map.of());
        cluster.brokers.createTopic("ordinary", 1, 1);
        olderThanLink = producer(Map.of());
        olderThanLink.send(new ProducerRecord<>("ordinary", "first")).get();
        try (var transactional = producer(Map.of("transactional.id", "tx"))) {
            transactional.initTransactions();
        }
        Command create = Command.run(
                60,
                Map.of(),
                "freshet",
                "link",
                "create",
                LinkedCluster.LINK,
                "--source",
                source.bootstrap(),
                "--bootstrap-server",
                cluster.bootstrap());
        assertThat(create.code()).as(create.errors()).isZero();
    }

    @AfterAll
    void stop() {
        olderThanLink.close(Duration.ZERO);
        cluster.close();
        source.close();
    }

    @Test
    void aJavaProducerWritesEachRecordOnceAndInOrderThroughAHandoverAndARevertedSwitch() throws Exception {
        String topic = linkedTopic(3);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = producer(Map.of("compression.type", "zstd", "batch.size", 300))) {
            for (int i = 0; i < 6000; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % 3, null, String.valueOf(i))));
                if (i % 100 == 0) {
                    producer.send(new ProducerRecord<>("ordinary", "mixed"));
                }
                if (i == 2000) {
                    sent.get(100).get();
                    cluster.brokers.reassign(topic, 0, List.of(3 - cluster.brokers.leader(topic, 0)));
                } else if (i == 4000) {
                    cluster.setPhase(topic, Phase.SWITCHING);
                }
            }
            cluster.setPhase(topic, Phase.COPYING);
        }
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).get().offset()).isEqualTo(i / 3);
        }
        assertThat(valuesAtSource(topic, 2000)).isEqualTo(numbers(2000, 3));
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        assertThat(requireNonNull(Batches.of(source.admin(), topic).get(0)))
                .allMatch(batch -> batch.producerId() >= 1L << 40);
    }

    @Test
    void kcatWritesWithEachKindOfAcknowledgment(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/kcat")), "kcat is not installed");
        Path input = Files.write(directory.resolve("input"), numbers(500, 1));
        for (String setting : List.of("acks=0", "acks=1", "enable.idempotence=true")) {
            String topic = linkedTopic(1);
            String command = "kcat -P -z zstd -X batch.num.messages=20 -b %s -t %s -X %s"
                    .formatted(cluster.bootstrap(), topic, setting);
            List<String> words = new ArrayList<>(List.of(command.split(" ")));
            words.addAll(List.of("-l", input.toString()));
            Command kcat = Command.exec(60, Map.of(), words);
            assertThat(kcat.code()).as(kcat.errors()).isZero();
            assertThat(valuesAtSource(topic, 500)).as(setting).isEqualTo(numbers(500, 1));
        }
    }

    @Test
    void aRetryOfAForwardedBatchIsADuplicateBeforeAndAfterTheSwitch() throws Exception {
        String topic = linkedTopic(1);
        MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, (1L << 40) + 999_999, (short) 0, 0, new SimpleRecord(new byte[1]));
        await().atMost(TIMEOUT).until(() -> produce(topic, batch) == 0);
        assertThat(produce(topic, batch)).isZero();
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        cluster.setPhase(topic, Phase.SWITCHING);
        cluster.setPhase(topic, Phase.SWITCHED);

        assertThat(produce(topic, batch)).isZero();
        assertThat(Batches.of(cluster.admin(), topic).get(0)).hasSize(1);
    }

    @Test
    void aProducerFromBeforeTheLinkWritesInEachPhase() throws Exception {
        String topic = linkedTopic(1);
        assertThat(olderThanLink.send(new ProducerRecord<>(topic, "x")).get().offset())
                .isZero();
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        cluster.setPhase(topic, Phase.SWITCHING);
        cluster.setPhase(topic, Phase.SWITCHED);
        assertThat(olderThanLink.send(new ProducerRecord<>(topic, "y")).get().offset())
                .isEqualTo(1);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);
        cluster.setPhase(topic, Phase.FINISHED);
        assertThat(olderThanLink.send(new ProducerRecord<>(topic, "z")).get().offset())
                .isEqualTo(2);
        assertThat(Batches.of(cluster.admin(), topic).get(0)).allMatch(batch -> batch.producerId() >= 1L << 61);
    }

    @Test
    void aTransactionalProducerIsRejectedUntilTheSwitch() throws Exception {
        String topic = linkedTopic(1);
        try (var producer = producer(Map.of("transactional.id", "tx"))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>(topic, "x")).get())
                    .hasMessageContaining("does not accept transactional writes");
            producer.abortTransaction();

            cluster.setPhase(topic, Phase.SWITCHING);
            cluster.setPhase(topic, Phase.SWITCHED);
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>(topic, "y")).get().offset())
                    .isZero();
            producer.commitTransaction();
        }
    }

    @Test
    void theLimitsOfTheSourceApplyAndATopicThatWasCreatedAgainGetsNoWrites() throws Exception {
        String topic = source.createTopic("forward", 1, Map.of("max.message.bytes", "200"));
        cluster.putTopic(source, topic, Map.of());
        try (var producer = producer(Map.of())) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "x".repeat(300)))
                            .get())
                    .hasCauseInstanceOf(RecordTooLargeException.class);
        }
        source.admin().deleteTopics(List.of(topic)).all().get();
        source.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .all()
                .get();
        try (var producer = producer(Map.of("enable.idempotence", false, "retries", 0))) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "x"))
                                    .get())
                            .hasMessageContaining("deleted and created again"));
        }
        assertThat(Batches.of(source.admin(), topic).get(0)).isEmpty();
    }

    private String linkedTopic(int partitions) throws Exception {
        String topic = source.createTopic("forward", partitions, Map.of());
        cluster.putTopic(source, topic, Map.of());
        return topic;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Uses the oldest version of Produce. Returns the base offset, or -1 after an error. */
    private long produce(String topic, MemoryRecords batch) throws Exception {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
        String leader = cluster.brokers.server(cluster.brokers.leader(topic, 0)).bootstrap();
        try (DirectConnection connection = new DirectConnection(leader, TIMEOUT)) {
            var response = (ProduceResponseData) connection.sendRequest(ApiKeys.PRODUCE, (short) 3, request);
            return response.responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .get(0)
                    .baseOffset();
        }
    }

    private static List<String> numbers(int count, int step) {
        return IntStream.range(0, count).mapToObj(i -> String.valueOf(i * step)).toList();
    }

    private List<String> valuesAtSource(String topic, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", source.bootstrap(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            await().pollInSameThread().atMost(TIMEOUT).until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
