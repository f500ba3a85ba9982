// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import io.freshet.common.runtime.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Produces a workload at a steady rate, on its own thread, until it is closed. */
final class CopyWriter implements AutoCloseable {
    private static final int RECORDS_PER_ROUND = 20;
    private static final long PAUSE_MS = 100;

    private final Workload workload;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final Thread thread;
    private volatile boolean isClosed;

    /** The records to produce. */
    interface Workload {
        ProducerRecord<byte[], byte[]> next();

        /** @param offset negative if the record has failed */
        default void completed(ProducerRecord<byte[], byte[]> record, long offset) {}
    }

    CopyWriter(Map<String, ?> client, Workload workload) {
        this.workload = workload;
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("acks", "all");
        this.producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        this.thread = Threads.newThread("rehearsal-writer", this::run);
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            for (int i = 0; i < RECORDS_PER_ROUND; i++) {
                ProducerRecord<byte[], byte[]> record = workload.next();
                producer.send(record, (metadata, error) -> {
                    workload.completed(record, error == null ? metadata.offset() : -1);
                    (error == null ? written : rejected).incrementAndGet();
                });
            }
            try {
                Thread.sleep(PAUSE_MS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Records that the copy has by this writer. */
    long written() {
        return written.get();
    }

    /** Records that it has not taken. */
    long rejected() {
        return rejected.get();
    }

    /** One more record, with the key of another. */
    void write(byte[] value) {
        ProducerRecord<byte[], byte[]> like = workload.next();
        producer.send(new ProducerRecord<>(like.topic(), like.partition(), like.key(), value));
        producer.flush();
    }

    /** Waits until the records that were sent so far are acknowledged or have failed. */
    void flush() {
        producer.flush();
    }

    /** No more records; all that were begun are written. */
    void stop() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.flush();
    }

    @Override
    public void close() {
        stop();
        producer.close();
    }
}
