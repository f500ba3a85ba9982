// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The consumers of one share group, which read a topic from its beginning and accept each record with the next poll. */
final class ShareLoad {
    private static final int CONSUMERS = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final String bootstrap;
    private final String topic;
    private final String group;
    private final long records;
    private final AtomicLong seen = new AtomicLong();
    private final AtomicLong firstAt = new AtomicLong();
    private final AtomicLong lastAt = new AtomicLong();
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();

    private ShareLoad(String bootstrap, String topic, String group, long records) {
        this.group = group;
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.records = records;
    }

    /** Returns when the group has got {@code records}; the seconds from its first record to its last. */
    static double run(String bootstrap, String topic, String group, long records)
            throws ExecutionException, InterruptedException {
        readFromBeginning(bootstrap, group);
        return new ShareLoad(bootstrap, topic, group, records).run();
    }

    private static void readFromBeginning(String bootstrap, String group)
            throws ExecutionException, InterruptedException {
        ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, group),
                            List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    private double run() throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < CONSUMERS; i++) {
            Thread thread = new Thread(this::consume, "share-consumer-" + i);
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        return (lastAt.get() - firstAt.get()) / 1e9;
    }

    private void consume() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (seen.get() < records && failure.get() == null) {
                int count = consumer.poll(Duration.ofMillis(500)).count();
                if (count > 0) {
                    firstAt.compareAndSet(0, System.nanoTime());
                    seen.addAndGet(count);
                    lastAt.set(System.nanoTime());
                }
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException("Only " + seen + " of " + records + " records came");
                }
            }
        } catch (RuntimeException e) {
            failure.set(e);
        }
    }
}
