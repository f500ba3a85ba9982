// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * The steady load of {@link ZonesBench}. Each zone has a consumer of all partitions and a producer for each broker's partitions, so a
 * relayed request never delays a local one on the same connection. Latency runs from the time at which a record was due.
 */
final class ZoneLoad implements AutoCloseable {
    static final String TOPIC = "zones";
    static final int ZONES = 3;
    static final int PARTITIONS = 6;

    private static final int VALUE_BYTES = 8192;
    private static final List<String> PATHS = List.of(
            "local producer, local consumer",
            "local producer, remote consumer",
            "remote producer, local consumer",
            "remote producer, remote consumer");

    private final String bootstrap;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Histogram> millisByPath = Stream.<Histogram>generate(() -> new SynchronizedHistogram(3))
            .limit(PATHS.size())
            .toList();
    private final AtomicLong acknowledgedBytes = new AtomicLong();
    private volatile boolean isClosed;

    ZoneLoad(String bootstrap, double mibPerSecondPerBroker) {
        this.bootstrap = bootstrap;
        long intervalNanos = (long) (1e9 * VALUE_BYTES * ZONES / (mibPerSecondPerBroker * (1 << 20)));
        IntStream.rangeClosed(1, ZONES).forEach(zone -> {
            threads.add(new Thread(() -> consume(zone)));
            IntStream.rangeClosed(1, ZONES)
                    .forEach(broker -> threads.add(new Thread(() -> produce(zone, broker, intervalNanos))));
        });
        threads.forEach(Thread::start);
    }

    /** Broker n is in zone n. */
    static String rack(int zone) {
        return "zone" + zone;
    }

    static int leader(int partition) {
        return partition % ZONES + 1;
    }

    private void produce(int zone, int broker, long intervalNanos) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "client.id",
                "to-" + broker + ",freshet_az=" + rack(zone),
                "linger.ms",
                25,
                "batch.size",
                512 << 10);
        byte[] value = new byte[VALUE_BYTES];
        new Random(zone).nextBytes(value);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.partitionsFor(TOPIC);
            long dueNanos = System.nanoTime();
            for (int i = 0; !isClosed; i++, dueNanos += intervalNanos) {
                while (System.nanoTime() < dueNanos) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
                ByteBuffer.wrap(value).putLong(dueNanos).putInt(zone);
                int partition = broker - 1 + ZONES * (i % (PARTITIONS / ZONES));
                var unused = producer.send(new ProducerRecord<>(TOPIC, partition, null, value), (metadata, error) -> {
                    if (error == null) {
                        acknowledgedBytes.addAndGet(VALUE_BYTES);
                    } else {
                        System.out.println("A record failed: " + error);
                    }
                });
            }
        }
    }

    private void consume(int zone) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "client.id",
                "consumer,freshet_az=" + rack(zone),
                "max.partition.fetch.bytes",
                8 << 20);
        try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            while (!isClosed) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    long tookNanos = System.nanoTime() - record.value().getLong();
                    int leader = leader(record.partition());
                    int path = (record.value().getInt() == leader ? 0 : 2) + (zone == leader ? 0 : 1);
                    millisByPath.get(path).recordValue(TimeUnit.NANOSECONDS.toMillis(tookNanos));
                }
            }
        }
    }

    void reset() {
        millisByPath.forEach(Histogram::reset);
        acknowledgedBytes.set(0);
    }

    long acknowledgedBytes() {
        return acknowledgedBytes.get();
    }

    /** A line for each path. */
    String latencies() {
        StringBuilder text = new StringBuilder();
        for (int path = 0; path < PATHS.size(); path++) {
            Histogram millis = millisByPath.get(path).copy();
            text.append(String.format(
                    Locale.ROOT,
                    "  %-33s mean %4.0f ms, p50 %4d ms, p99 %4d ms, %d records%n",
                    PATHS.get(path),
                    millis.getMean(),
                    millis.getValueAtPercentile(50),
                    millis.getValueAtPercentile(99),
                    millis.getTotalCount()));
        }
        return text.toString();
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
