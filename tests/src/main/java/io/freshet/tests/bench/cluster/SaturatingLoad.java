// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the same amount to each partition, as fast as the slowest accepts it, until closed. */
final class SaturatingLoad implements AutoCloseable {
    private static final int RECORD_BYTES = 16_000;

    /** Enough to keep the disks busy, and little enough that no queue hides their limit. */
    private static final int BUFFER_BYTES_PER_PARTITION = 384 << 10;

    private final KafkaProducer<byte[], byte[]> producer;
    private final LongAdder acknowledgedBytes = new LongAdder();
    private volatile boolean isClosed;

    SaturatingLoad(String bootstrap, String topic, int partitions) {
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "batch.size",
                        64 << 10,
                        "linger.ms",
                        100,
                        "buffer.memory",
                        partitions * BUFFER_BYTES_PER_PARTITION),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        new Thread(() -> write(topic, partitions), "saturating-load").start();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // only acknowledged records count
    private void write(String topic, int partitions) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        try {
            for (int i = 0; !isClosed; i++) {
                producer.send(
                        new ProducerRecord<>(topic, i / 4 % partitions, null, value),
                        (metadata, error) -> acknowledgedBytes.add(error == null ? RECORD_BYTES : 0));
            }
        } catch (KafkaException | IllegalStateException e) {
            if (!isClosed) {
                throw e;
            }
        }
    }

    long acknowledgedBytes() {
        return acknowledgedBytes.sum();
    }

    @Override
    public void close() {
        isClosed = true;
        producer.close(Duration.ZERO);
    }
}
