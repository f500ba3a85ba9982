// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Produces JSON records with ten fields, evenly to all partitions of a topic. */
final class JsonOrders implements AutoCloseable {
    static final int PARTITIONS = 16;

    private final KafkaProducer<byte[], byte[]> producer;
    private long nextId;

    JsonOrders(String bootstrap) {
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", "5", "batch.size", "131072"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static byte[] order(long id) {
        long random = (id * 0x9E3779B97F4A7C15L) >>> 24;
        return ("{\"id\":" + id + ",\"customer\":" + random % 100_000 + ",\"item\":\"item-" + random % 997
                        + "\",\"quantity\":" + random % 9 + ",\"price\":" + random % 499 + ".25,\"paid\":"
                        + (random % 2 == 0) + ",\"country\":\"c" + random % 41
                        + "\",\"status\":\"shipped\",\"created\":"
                        + (1_700_000_000_000L + id) + ",\"reference\":\"" + Long.toHexString(random) + "\"}")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the p99 latency in ms, from the time at which a record was due until its acknowledgement. */
    double produce(String topic, long count, int perSecond) {
        Histogram micros = new SynchronizedHistogram(3);
        AtomicReference<Exception> failure = new AtomicReference<>();
        long beganNanos = System.nanoTime();
        for (long i = 0; i < count && failure.get() == null; i++) {
            long dueNanos = beganNanos + i * 1_000_000_000L / perSecond;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.max(500_000, dueNanos - System.nanoTime()));
            }
            long id = nextId++;
            producer.send(new ProducerRecord<>(topic, (int) (id % PARTITIONS), null, order(id)), (sent, error) -> {
                if (error == null) {
                    micros.recordValue((System.nanoTime() - dueNanos) / 1_000);
                } else {
                    failure.set(error);
                }
            });
        }
        producer.flush();
        if (failure.get() != null) {
            throw new IllegalStateException("Failed to produce to " + topic, failure.get());
        }
        return micros.getValueAtPercentile(99) / 1000.0;
    }

    /** The records that were sent, to any topic. */
    long count() {
        return nextId;
    }

    @Override
    public void close() {
        producer.close();
    }
}
