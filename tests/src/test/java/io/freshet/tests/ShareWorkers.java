// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.common.runtime.Threads;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A share group under load: one producer, some consumers that accept each record. In the end each acknowledged record was delivered, and
 * none was accepted twice, whatever happened to the brokers meanwhile.
 */
final class ShareWorkers implements AutoCloseable {
    private static final int CONSUMERS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Clients clients;
    private final String group;
    private final List<TopicPartition> partitions;
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    /** How many times the brokers confirmed that each record was accepted. */
    private final Map<String, Integer> accepted = new ConcurrentHashMap<>();

    private final Set<Integer> progressed = ConcurrentHashMap.newKeySet();
    private volatile boolean isProducing = true;
    private volatile boolean isConsuming = true;

    private ShareWorkers(Clients clients, String group, List<TopicPartition> partitions) {
        this.clients = clients;
        this.group = group;
        this.partitions = partitions;
    }

    static ShareWorkers start(Clients clients, String group, List<TopicPartition> partitions) throws Exception {
        try (Admin admin = clients.admin()) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, group),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
        ShareWorkers workers = new ShareWorkers(clients, group, partitions);
        workers.run("share-producer", workers::produce);
        for (int i = 0; i < CONSUMERS; i++) {
            workers.run("share-consumer-" + i, workers::consume);
        }
        return workers;
    }

    private void run(String name, Runnable task) {
        Thread thread = Threads.newThread(name, task);
        threads.add(thread);
        thread.start();
    }

    private void produce() {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (int i = 0; isProducing; i++) {
                TopicPartition to = partitions.get(i % partitions.size());
                String value = "record-" + i;
                producer.send(
                        new ProducerRecord<>(to.topic(), to.partition(), null, value.getBytes(StandardCharsets.UTF_8)),
                        (metadata, error) -> {
                            if (error == null) {
                                sent.add(value);
                            }
                        });
                LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
            }
        }
    }

    private void consume() {
        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", clients.bootstrap(), "group.id", group),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(partitions.get(0).topic()));
            while (isConsuming) {
                List<ConsumerRecord<String, String>> records = new ArrayList<>();
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                records.forEach(record -> delivered.add(record.value()));
                count(records, consumer.commitSync());
            }
        }
    }

    private void count(
            List<ConsumerRecord<String, String>> records, Map<TopicIdPartition, Optional<KafkaException>> results) {
        Set<Integer> done = new HashSet<>();
        results.forEach((partition, error) -> {
            if (error.isEmpty()) {
                done.add(partition.partition());
            }
        });
        for (ConsumerRecord<String, String> record : records) {
            if (done.contains(record.partition())) {
                accepted.merge(record.value(), 1, Integer::sum);
                progressed.add(record.partition());
            }
        }
    }

    /** Waits until records of every partition were accepted from now on. */
    void awaitProgress() {
        progressed.clear();
        await("records of all partitions are accepted")
                .atMost(TIMEOUT)
                .until(() -> progressed.size() == partitions.size());
    }

    void finishAndVerify() throws Exception {
        isProducing = false;
        threads.get(0).join();
        await("all records are delivered").atMost(TIMEOUT).until(() -> delivered.containsAll(sent));
        try (Admin admin = clients.admin()) {
            await("nothing is left to do").atMost(TIMEOUT).until(() -> lag(admin) == 0);
        }
        assertThat(accepted)
                .isNotEmpty()
                .allSatisfy((record, times) -> assertThat(times).as(record).isEqualTo(1));
    }

    private long lag(Admin admin) throws Exception {
        return admin
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get(60, TimeUnit.SECONDS)
                .values()
                .stream()
                .mapToLong(info -> info == null ? 1 : info.lag().orElse(1L))
                .sum();
    }

    @Override
    public void close() {
        isProducing = false;
        isConsuming = false;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
