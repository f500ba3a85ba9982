// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/**
 * Transactional producers that retry indefinitely. Each transaction writes its number to all partitions and commits it as an offset, and
 * one in four is aborted. At the end, each transaction must be visible everywhere or nowhere, matching the result that its producer
 * received. Not thread-safe.
 */
final class TransactionalWriters implements AutoCloseable {
    private enum Outcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    private final Clients clients;
    private final List<TopicPartition> partitions;
    private final List<Writer> writers = new ArrayList<>();

    private TransactionalWriters(Clients clients, List<TopicPartition> partitions) {
        this.clients = clients;
        this.partitions = partitions;
    }

    static TransactionalWriters start(Clients clients, List<TopicPartition> partitions, int count) {
        TransactionalWriters all = new TransactionalWriters(clients, partitions);
        for (int i = 0; i < count; i++) {
            Writer writer = all.new Writer(i);
            all.writers.add(writer);
            writer.thread.start();
        }
        return all;
    }

    /** The broker that coordinates the first writer's transactions. */
    int coordinator() throws Exception {
        try (Admin admin = clients.admin()) {
            String id = transactionalId(0);
            return admin.describeTransactions(List.of(id)).description(id).get().coordinatorId();
        }
    }

    private static String transactionalId(int writer) {
        return "writer-" + writer;
    }

    /** Each writer has committed a transaction that it began after the call. */
    void awaitProgress() {
        Map<Writer, Long> before = new HashMap<>();
        writers.forEach(writer -> before.put(writer, writer.committed.get()));
        Awaitility.await("all writers commit again")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> writers.stream().allMatch(writer -> writer.committed.get() > before.get(writer) + 1));
    }

    /** Ends the producers. */
    @Override
    public void close() {
        writers.forEach(writer -> writer.isRunning = false);
        try {
            for (Writer writer : writers) {
                writer.thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the producers and checks what is left of their transactions. */
    void finishAndVerify() throws Exception {
        close();
        try (Admin admin = clients.admin()) {
            Awaitility.await("all transactions are over")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> ends(admin, IsolationLevel.READ_COMMITTED)
                            .equals(ends(admin, IsolationLevel.READ_UNCOMMITTED)));
            verify(read(), admin);
        }
    }

    private Map<TopicPartition, Long> ends(Admin admin, IsolationLevel isolation) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest, new ListOffsetsOptions(isolation))
                .all()
                .get()
                .forEach((partition, info) -> ends.put(partition, info.offset()));
        return ends;
    }

    /** How often each transaction's number is read: one list for each writer's transaction, with its partitions. */
    private Map<Long, List<Integer>> read() {
        Map<Long, List<Integer>> read = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(5))) {
                    read.computeIfAbsent(ByteBuffer.wrap(record.value()).getLong(), name -> new ArrayList<>())
                            .add(record.partition());
                }
            }
        }
        return read;
    }

    private void verify(Map<Long, List<Integer>> read, Admin admin) throws Exception {
        Integer[] everywhere =
                partitions.stream().map(TopicPartition::partition).toArray(Integer[]::new);
        int unknown = 0;
        for (Writer writer : writers) {
            long lastSeen = -1;
            for (Map.Entry<Long, Outcome> transaction : writer.outcomes.entrySet()) {
                List<Integer> seen = read.getOrDefault(writer.name(transaction.getKey()), List.of());
                String what = "transaction " + transaction.getKey() + " of writer " + writer.id + ", "
                        + transaction.getValue();
                if (transaction.getValue() == Outcome.COMMITTED || !seen.isEmpty()) {
                    assertThat(seen).as(what).containsExactlyInAnyOrder(everywhere);
                    assertThat(transaction.getValue()).as(what).isNotEqualTo(Outcome.ABORTED);
                    lastSeen = Math.max(lastSeen, transaction.getKey());
                }
                unknown += transaction.getValue() == Outcome.UNKNOWN ? 1 : 0;
            }
            assertThat(stableOffset(admin, transactionalId(writer.id)))
                    .as("offset that writer %d committed with its last transaction", writer.id)
                    .isEqualTo(lastSeen);
        }
        System.out.printf(
                "%d transactions read on all partitions, %d with an outcome that their producer does not know%n",
                read.size(), unknown);
    }

    /** The marker of the offsets topic can be written after those of the data partitions. Until then, a stable read omits the offset. */
    private long stableOffset(Admin admin, String group) {
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        return Awaitility.await("the offset of " + group + " is stable")
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .until(
                        () -> admin.listConsumerGroupOffsets(group, stable)
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(partitions.get(0)),
                        Objects::nonNull)
                .offset();
    }

    /** One producer after the other with the same transactional id. */
    private final class Writer {
        private final int id;
        private final Thread thread;
        private final AtomicLong committed = new AtomicLong();
        private final Map<Long, Outcome> outcomes = new ConcurrentHashMap<>();
        private final ConsumerGroupMetadata group;
        private volatile boolean isRunning = true;

        Writer(int id) {
            this.id = id;
            this.thread = new Thread(this::run, transactionalId(id));
            try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("group.id", transactionalId(id)))) {
                this.group = consumer.groupMetadata();
            }
        }

        long name(long number) {
            return ((long) id << 48) | number;
        }

        private void run() {
            long number = 0;
            while (isRunning) {
                try (KafkaProducer<byte[], byte[]> producer = clients.producer(
                        Map.of("transactional.id", transactionalId(id), "max.block.ms", "20000", "linger.ms", "0"))) {
                    producer.initTransactions();
                    while (isRunning) {
                        write(producer, number++);
                    }
                } catch (KafkaException e) {
                    // The next producer finds out how the transaction ends.
                }
            }
        }

        private void write(KafkaProducer<byte[], byte[]> producer, long number) {
            outcomes.put(number, Outcome.ABORTED);
            producer.beginTransaction();
            for (TopicPartition partition : partitions) {
                byte[] value = ByteBuffer.allocate(8).putLong(name(number)).array();
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value));
            }
            producer.sendOffsetsToTransaction(Map.of(partitions.get(0), new OffsetAndMetadata(number)), group);
            if (number % 4 == 3) {
                producer.abortTransaction();
                return;
            }
            outcomes.put(number, Outcome.UNKNOWN);
            producer.commitTransaction();
            outcomes.put(number, Outcome.COMMITTED);
            committed.incrementAndGet();
        }
    }
}
