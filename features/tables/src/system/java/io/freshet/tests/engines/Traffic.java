// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes transactions to all topics in the background, and aborts some. Used by one thread. */
final class Traffic implements AutoCloseable {
    private static final int RECORDS_PER_TOPIC = 48;
    private static final long PAUSE_MS = 300;
    private static final int RECENT_KEYS = 300;

    private final String bootstrap;
    private final Values values;
    private final Random random;

    /** By topic and partition. */
    private final int[][] versions = new int[Topic.values().length][Topic.PARTITIONS];

    private final int[] keyCounts = new int[Topic.values().length];
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    private volatile int newestVersion;
    private volatile boolean isStopped = true;

    Traffic(String bootstrap, Values values, long seed) {
        this.bootstrap = bootstrap;
        this.values = values;
        this.random = new Random(seed);
    }

    /** Each partition changes to this version at a time of its own. */
    void release(int version) {
        newestVersion = version;
    }

    /** Commits at least one transaction before it stops. */
    void start() {
        if (isStopped) {
            isStopped = false;
            writing = CompletableFuture.runAsync(this::write, work -> new Thread(work, "traffic").start());
        }
    }

    /** Leaves no transaction open. */
    void stop() {
        isStopped = true;
        writing.join();
    }

    private void write() {
        long failures = 0;
        while (true) {
            KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrap, "transactional.id", "traffic", "max.block.ms", "30000"),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
            try {
                producer.initTransactions();
                boolean isCommitted;
                do {
                    isCommitted = transact(producer);
                    failures = 0;
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
                } while (!isStopped || !isCommitted);
                return;
            } catch (KafkaException | IOException e) {
                // The outcome does not matter: the tables are compared with what a consumer reads.
                System.out.println("Restarting the producer after " + e);
                if (++failures == 5) {
                    throw new IllegalStateException("The producer keeps failing", e);
                }
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    private boolean transact(KafkaProducer<byte[], byte[]> producer) throws IOException {
        producer.beginTransaction();
        for (Topic topic : Topic.values()) {
            int[] ofPartitions = versions[topic.ordinal()];
            for (int partition = 0; partition < Topic.PARTITIONS; partition++) {
                if (random.nextInt(12) == 0) {
                    ofPartitions[partition] = newestVersion;
                }
            }
            for (int i = 0; i < RECORDS_PER_TOPIC; i++) {
                producer.send(record(topic));
            }
        }
        producer.flush(); // an abort would drop the records that are not sent yet
        if (random.nextInt(8) == 0) {
            producer.abortTransaction();
            return false;
        }
        producer.commitTransaction();
        return true;
    }

    private ProducerRecord<byte[], byte[]> record(Topic topic) throws IOException {
        int key = key(topic);
        int partition = key % Topic.PARTITIONS;
        int kind = random.nextInt(200);
        byte[] value = null;
        if (kind == 0) {
            value = Values.BAD.getBytes(UTF_8);
        } else if (kind > 20) {
            value = values.create(topic, versions[topic.ordinal()][partition], random);
        }
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(topic.topic(), partition, ("key " + key).getBytes(UTF_8), value);
        record.headers().add("trace", new byte[] {0, -1, (byte) kind});
        return record;
    }

    /** Most old keys are never written again, so that a later update does not hide a row that was deleted by mistake. */
    private int key(Topic topic) {
        int count = keyCounts[topic.ordinal()];
        int kind = random.nextInt(10);
        if (count == 0 || kind < 4) {
            return keyCounts[topic.ordinal()]++;
        }
        return count - 1 - random.nextInt(kind == 4 ? count : Math.min(count, RECENT_KEYS));
    }

    @Override
    public void close() {
        stop();
    }
}
