// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions as a Java client sees them, on one server. */
class TransactionsIT {
    private static final int PARTITIONS = 3;

    @TempDir
    Path directory;

    private EmbeddedServer server;
    private Clients clients;

    @BeforeEach
    void start() throws Exception {
        start(Map.of());
        clients.createTopic("t", PARTITIONS, Map.of());
    }

    private void start(Map<String, String> overrides) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "2",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "200"));
        settings.putAll(overrides);
        server = EmbeddedServer.start(directory.resolve("data"), settings);
        clients = new Clients(server.bootstrap());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private KafkaProducer<byte[], byte[]> producer(String id) {
        KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", id));
        producer.initTransactions();
        return producer;
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String value) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("t", partition, null, value.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** The values of all partitions, in order for each, up to what is there now. */
    private List<String> read(String isolation) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("isolation.level", isolation))) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                TopicPartition one = new TopicPartition("t", partition);
                consumer.assign(List.of(one));
                consumer.seekToBeginning(List.of(one));
                long end = consumer.endOffsets(List.of(one)).get(one);
                while (consumer.position(one) < end) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                        values.add(partition + new String(record.value(), StandardCharsets.UTF_8));
                    }
                }
            }
        }
        return values;
    }

    @Test
    void committedRecordsAreSeenTogetherAndAbortedOnesNever() {
        try (KafkaProducer<byte[], byte[]> producer = producer("one")) {
            producer.beginTransaction();
            send(producer, "a");
            producer.flush();
            assertThat(read("read_committed")).isEmpty();
            assertThat(read("read_uncommitted")).containsExactly("0a", "1a", "2a");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "b");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "c");
            producer.commitTransaction();
        }
        List<String> committed = List.of("0a", "0c", "1a", "1c", "2a", "2c");
        Awaitility.await()
                .untilAsserted(() -> assertThat(read("read_committed")).isEqualTo(committed));
        server.close();
        start(Map.of());
        assertThat(read("read_committed")).isEqualTo(committed);
    }

    @Test
    void aProducerWithTheSameIdFencesTheOneBefore() {
        try (KafkaProducer<byte[], byte[]> old = producer("fenced")) {
            old.beginTransaction();
            send(old, "old");
            old.flush();
            try (KafkaProducer<byte[], byte[]> next = producer("fenced")) {
                assertThatThrownBy(() -> {
                            send(old, "late");
                            old.commitTransaction();
                        })
                        .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
                next.beginTransaction();
                send(next, "new");
                next.commitTransaction();
            }
        }
        Awaitility.await()
                .untilAsserted(() -> assertThat(read("read_committed")).containsExactly("0new", "1new", "2new"));
    }

    @Test
    void offsetsCountWhenTheirTransactionIsCommitted() throws Exception {
        TopicPartition partition = new TopicPartition("t", 0);
        try (KafkaProducer<byte[], byte[]> producer = producer("offsets");
                KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("group.id", "g"))) {
            consumer.subscribe(List.of("t"));
            Awaitility.await().until(() -> {
                consumer.poll(Duration.ofMillis(100));
                return !consumer.assignment().isEmpty();
            });
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(5)), consumer.groupMetadata());
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "x");
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7)), consumer.groupMetadata());
            producer.commitTransaction();
        }
        try (Admin admin = clients.admin()) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets("g")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                            .hasEntrySatisfying(
                                    partition,
                                    committed -> assertThat(committed.offset()).isEqualTo(7)));
        }
    }

    @Test
    void aTransactionThatTakesTooLongIsAbortedAndOperatorsSeeIt() throws Exception {
        // With the default timeout, the transaction is still open when it is described.
        try (KafkaProducer<byte[], byte[]> producer = producer("open");
                Admin admin = clients.admin()) {
            producer.beginTransaction();
            send(producer, "never");
            producer.flush();
            TransactionDescription ongoing = admin.describeTransactions(List.of("open"))
                    .description("open")
                    .get();
            assertThat(ongoing.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(ongoing.topicPartitions()).hasSize(PARTITIONS);
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("open");
            producer.abortTransaction();
        }

        try (KafkaProducer<byte[], byte[]> producer =
                        clients.producer(Map.of("transactional.id", "slow", "transaction.timeout.ms", "1500"));
                Admin admin = clients.admin()) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "never");
            producer.flush();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> admin.describeTransactions(List.of("slow"))
                                    .description("slow")
                                    .get()
                                    .state()
                            == TransactionState.COMPLETE_ABORT);
        }
        assertThat(read("read_committed")).isEmpty();
    }

    @Test
    void recordsOfATransactionThatNobodyKnowsAreRejectedOrCanBeAborted() throws Exception {
        TopicPartition partition = new TopicPartition("t", 0);
        producer("somebody").close();
        try (DirectConnection connection = new DirectConnection(server.bootstrap(), Duration.ofSeconds(30));
                Admin admin = clients.admin()) {
            assertThat(sendUnknown(connection)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
            assertThat(read("read_uncommitted")).isEmpty();

            ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
            admin.incrementalAlterConfigs(Map.of(
                            brokers,
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("transaction.partition.verification.enable", "false"),
                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            Awaitility.await().until(() -> sendUnknown(connection) == Errors.NONE);
            ProducerState hanging = admin.describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .get(0);
            assertThat(hanging.currentTransactionStartOffset()).hasValue(0);
            admin.abortTransaction(new AbortTransactionSpec(
                            partition, hanging.producerId(), (short) hanging.producerEpoch(), 0))
                    .all()
                    .get();
            assertThat(admin.listOffsets(
                                    Map.of(partition, OffsetSpec.latest()),
                                    new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isEqualTo(2);
        }
        assertThat(read("read_committed")).isEmpty();
    }

    /** Sends a record as clients did before they left the adding of partitions to brokers. */
    private static Errors sendUnknown(DirectConnection connection) throws IOException {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 7777, (short) 0, 0, new SimpleRecord(System.currentTimeMillis(), new byte[1]));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(5_000).setTransactionalId("nobody");
        request.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(
                                List.of(new PartitionProduceData().setIndex(0).setRecords(records))));
        ProduceResponseData response =
                (ProduceResponseData) connection.sendRequest(ApiKeys.PRODUCE, (short) 11, request);
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }
}
