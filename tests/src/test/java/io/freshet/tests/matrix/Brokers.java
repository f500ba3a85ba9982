// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import io.freshet.tests.DirectConnection;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/** Three nodes of Kafka or Freshet, controlled only by signals and Kafka's APIs. Used by one thread. */
final class Brokers implements AutoCloseable {
    private static final int COUNT = 3;
    private static final int OFFSETS_PARTITIONS = 50;

    /** Kafka, or a WAL of Freshet. */
    enum Kind {
        KAFKA,
        REPLICATED,
        S3,
        EXPRESS,
        BLOCK
    }

    final List<ServerProcess> nodes;
    final String bootstrap;
    private final List<Store> stores = new ArrayList<>();
    private final Admin admin;

    /** Formats the nodes, but starts none. */
    Brokers(Kind kind, Path directory, Map<String, String> freshetSettings) throws IOException, InterruptedException {
        if (kind == Kind.KAFKA) {
            Path jars = FreshetProcess.distribution().resolve("lib/tools");
            nodes = KafkaProcess.prepareCluster(
                    new KafkaProcess.Setup(
                            jars, KafkaProcess.Setup.forTest(jars).jvmOptions(), Map.of()),
                    directory,
                    COUNT);
        } else {
            Cluster cluster = Cluster.of(directory.resolve("cluster"), COUNT)
                    .environment(Store.CREDENTIALS)
                    .settings(Map.of("storage.uri", store(StoreLatency.likeS3(0))))
                    .settings(wal(kind, directory))
                    .settings(freshetSettings)
                    .prepare();
            nodes = cluster.ids().stream().map(cluster::node).toList();
        }
        bootstrap = nodes.stream().map(ServerProcess::bootstrap).collect(Collectors.joining(","));
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    private Map<String, String> wal(Kind kind, Path directory) throws IOException {
        return switch (kind) {
            case KAFKA, REPLICATED -> Map.of();
            case S3 -> Map.of("wal.lanes", "s3", "wal.lane", "s3");
            case EXPRESS ->
                Map.of(
                        "wal.lanes",
                        "express,s3",
                        "wal.lane",
                        "express",
                        "wal.express.uris",
                        String.join(
                                ",",
                                store(StoreLatency.likeS3Express(1, false)),
                                store(StoreLatency.likeS3Express(2, true)),
                                store(StoreLatency.likeS3Express(3, true))));
            case BLOCK ->
                Map.of("wal.lanes", "block,s3", "wal.lane", "block", "wal.takeover.path", directory + "/{broker}.wal");
        };
    }

    private String store(StoreLatency latency) throws IOException {
        Store store = Store.inMemory(ServerSocketFactory.getDefault()).latency(latency);
        stores.add(store);
        return store.uri();
    }

    /** Starts the nodes that do not run, and waits until each reports all brokers, and all replicas as in sync. */
    void startAll() {
        nodes.stream().filter(node -> !node.isAlive()).forEach(ServerProcess::launch);
        awaitMetadata(
                "all brokers are in sync",
                metadata -> metadata.brokers().size() == COUNT
                        && metadata.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.isrNodes().containsAll(partition.replicaNodes())));
    }

    void createTopics(List<String> topics) throws ExecutionException, InterruptedException {
        admin.createTopics(topics.stream()
                        .map(topic -> new NewTopic(topic, COUNT, (short) COUNT))
                        .toList())
                .all()
                .get();
        admin.listConsumerGroupOffsets(topics.get(0)).all().get(); // creates the offsets topic
        awaitMetadata(
                "the topics exist",
                metadata -> topics.stream().allMatch(topic -> metadata.topics().find(topic) != null));
    }

    /** The index of the active controller in {@link #nodes}. */
    int controller() throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId() - 1;
    }

    /** Moves partition 0 and the group of each topic to the node at {@code index}, and the other partitions to the following nodes. */
    void move(List<String> topics, int index) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        for (String topic : topics) {
            partitions(topic).forEach(partition -> targets.put(partition, replicasFrom(index + partition.partition())));
            targets.put(
                    new TopicPartition(
                            Topic.GROUP_METADATA_TOPIC_NAME, Utils.abs(topic.hashCode()) % OFFSETS_PARTITIONS),
                    replicasFrom(index));
        }
        reassign(targets);
    }

    /** Moves only one partition of each topic to the node at {@code index}, as a balancer does. */
    void move(List<String> topics, int partition, int index) {
        reassign(topics.stream()
                .collect(
                        Collectors.toMap(topic -> new TopicPartition(topic, partition), topic -> replicasFrom(index))));
    }

    /** Does what Kafka does by itself within five minutes of a broker's return. */
    void electPreferredLeaders() {
        await(
                "the preferred leaders are elected",
                () -> admin.electLeaders(ElectionType.PREFERRED, null)
                                .partitions()
                                .get()
                        != null);
    }

    private void reassign(Map<TopicPartition, Optional<NewPartitionReassignment>> targets) {
        await(
                "the reassignment is accepted",
                () -> admin.alterPartitionReassignments(targets).all().get() == null);
        Predicate<MetadataResponseData> hasMoved = metadata -> metadata.topics().stream()
                .allMatch(topic -> topic.partitions().stream()
                        .allMatch(partition -> targets
                                .getOrDefault(
                                        new TopicPartition(topic.name(), partition.partitionIndex()), Optional.empty())
                                .stream()
                                .allMatch(target -> target.targetReplicas().get(0) == partition.leaderId())));
        nodes.forEach(node -> await("the leaders have moved", () -> {
            admin.electLeaders(ElectionType.PREFERRED, targets.keySet())
                    .partitions()
                    .get();
            return hasMoved.test(metadata(node));
        }));
    }

    private static Optional<NewPartitionReassignment> replicasFrom(int index) {
        return Optional.of(new NewPartitionReassignment(IntStream.range(index, index + COUNT)
                .mapToObj(i -> i % COUNT + 1)
                .toList()));
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, COUNT)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
    }

    /** The values in each partition. */
    List<List<String>> read(String topic) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20);
        List<List<String>> logs =
                Stream.<List<String>>generate(ArrayList::new).limit(COUNT).toList();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions(topic));
            await(topic + " is read", () -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> logs.get(record.partition()).add(record.value()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return logs;
    }

    private void awaitMetadata(String what, Predicate<MetadataResponseData> condition) {
        nodes.forEach(node -> await(what, () -> condition.test(metadata(node))));
    }

    private static MetadataResponseData metadata(ServerProcess node) throws IOException {
        try (DirectConnection connection = new DirectConnection(node.bootstrap(), Duration.ofSeconds(30))) {
            return MetadataPoller.request(connection);
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .failFast("A node has exited", () -> nodes.stream().anyMatch(ServerProcess::hasCrashed))
                .until(condition);
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ZERO);
        nodes.forEach(ServerProcess::unwatch);
        nodes.forEach(ServerProcess::close);
        for (Store store : stores) {
            store.close();
        }
    }
}
