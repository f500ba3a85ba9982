// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import io.freshet.tests.workload.Workload;
import io.freshet.tests.workload.WorkloadOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Java clients with the settings that the tests share. The caller closes them. */
public final class Clients {
    private final String bootstrap;
    private final Map<String, Object> shared = new HashMap<>();

    public Clients(String bootstrap) {
        this(bootstrap, Map.of());
    }

    /** @param authentication how they get in */
    public Clients(String bootstrap, Map<String, ?> authentication) {
        this.bootstrap = bootstrap;
        shared.putAll(authentication);
        shared.put("bootstrap.servers", bootstrap);
    }

    String bootstrap() {
        return bootstrap;
    }

    public Admin admin() {
        return Admin.create(shared);
    }

    public KafkaProducer<byte[], byte[]> producer(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(shared);
        all.put("acks", "all");
        all.putAll(settings);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(shared);
        all.put("auto.offset.reset", "earliest");
        all.put("enable.auto.commit", "false");
        all.put(
                "fetch.max.wait.ms",
                "100"); // a consumer that closes or changes its assignment waits for its last fetch
        all.putAll(settings);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** A steady workload on the first {@code partitions} of an existing topic. */
    public WorkloadOptions workload(String topic, int partitions) {
        return workload(Workload.partitionsOf(topic, partitions));
    }

    public WorkloadOptions workload(List<TopicPartition> partitions) {
        return Workload.steady(shared, partitions);
    }

    public void createTopic(String name, int partitions, Map<String, String> configs)
            throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }
}
