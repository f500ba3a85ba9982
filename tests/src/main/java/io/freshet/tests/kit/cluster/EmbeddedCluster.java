// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.config.ServerConfig;
import io.freshet.cli.KafkaStorage;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.command.local.LocalZones;
import io.freshet.server.BrokerServer;
import io.freshet.server.wal.WalDevices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** A cluster of whole brokers on ports of this machine, in this process. Used by one thread. */
public final class EmbeddedCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long MIB = 1 << 20;

    public final LocalCluster cluster;
    private final Function<LocalClusterNode, Map<String, String>> ownSettings;
    private final Map<Integer, BrokerServer> running = Collections.synchronizedMap(new TreeMap<>());
    public final Admin admin;

    public EmbeddedCluster(Path directory, int brokers, Map<String, String> overrides) {
        this(directory, brokers, overrides, Map.of());
    }

    /** @param client how clients connect */
    public EmbeddedCluster(Path directory, int brokers, Map<String, String> overrides, Map<String, Object> client) {
        this(directory, brokers, overrides, client, LocalZones.NONE, node -> Map.of());
    }

    /** With zone routing, unless {@code overrides} disable it. */
    public EmbeddedCluster(Path directory, int brokers, Map<String, String> overrides, LocalZones zones) {
        this(directory, brokers, overrides, Map.of(), zones, node -> Map.of());
    }

    /** @param ownSettings the settings that differ between nodes */
    public EmbeddedCluster(
            Path directory,
            int brokers,
            Map<String, String> overrides,
            Map<String, Object> client,
            LocalZones zones,
            Function<LocalClusterNode, Map<String, String>> ownSettings) {
        this.ownSettings = ownSettings;
        Map<String, String> settings = new HashMap<>(Map.of(
                "http.listener", "",
                "storage.upload.bytes", Long.toString(4 * MIB),
                "cache.tail.bytes", Long.toString(48 * MIB),
                "cache.block.bytes", Long.toString(32 * MIB),
                "offsets.topic.num.partitions", "3"));
        settings.putAll(overrides);
        cluster = LocalCluster.create(directory, brokers, new LocalCluster.FirstPorts(0, 0), settings, zones);
        cluster.nodes().forEach(node -> KafkaStorage.run(cluster.formatArguments(node)));
        try {
            EmbeddedNodes.inParallel(IntStream.rangeClosed(1, brokers).boxed().toList(), this::start);
        } catch (RuntimeException e) {
            EmbeddedNodes.inParallel(List.copyOf(running.keySet()), this::stop);
            throw e;
        }
        Map<String, Object> connection = new HashMap<>(client);
        connection.put("bootstrap.servers", bootstrap());
        admin = Admin.create(connection);
        await().atMost(TIMEOUT)
                .until(() -> admin.describeCluster()
                                .nodes()
                                .get(30, TimeUnit.SECONDS)
                                .size()
                        == brokers);
    }

    public String bootstrap() {
        return cluster.bootstrap();
    }

    public BrokerServer server(int id) {
        return requireNonNull(running.get(id), "node " + id + " does not run");
    }

    public void start(int id) {
        running.put(
                id,
                EmbeddedNodes.start(
                        ServerConfig.load(cluster.node(id).propertiesFile(), ownSettings.apply(cluster.node(id))),
                        WalDevices.ofThisMachine()));
    }

    public void stop(int id) {
        EmbeddedNodes.stop(requireNonNull(running.remove(id), "node " + id + " does not run"));
    }

    /** A topic whose every partition is led by {@code leader}, with all brokers as its replicas. */
    public void createTopic(String name, int partitions, int leader) throws Exception {
        List<Integer> replicas = new ArrayList<>(List.of(leader));
        cluster.nodes().stream()
                .map(node -> node.id())
                .filter(id -> id != leader)
                .forEach(replicas::add);
        Map<Integer, List<Integer>> assignment = new TreeMap<>();
        for (int i = 0; i < partitions; i++) {
            assignment.put(i, replicas);
        }
        admin.createTopics(List.of(new NewTopic(name, assignment))).all().get(60, TimeUnit.SECONDS);
        await().atMost(TIMEOUT)
                .ignoreException(ExecutionException.class) // from a broker that has not heard of the topic yet
                .until(() -> leaders(name).size() == partitions);
        awaitMetadata();
    }

    /** Waits until every running broker has the metadata that any of them has now, because a client may ask any broker next. */
    public void awaitMetadata() {
        List<BrokerServer> servers = List.copyOf(running.values());
        long newest = servers.stream()
                .mapToLong(server -> server.image().offset())
                .max()
                .orElseThrow();
        await("all brokers have the metadata")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> servers.stream().allMatch(server -> server.image().offset() >= newest));
    }

    /** Who leads each partition; those without a leader are left out. */
    public Map<Integer, Integer> leaders(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get(30, TimeUnit.SECONDS).values().stream()
                .flatMap(described -> described.partitions().stream())
                .filter(partition -> partition.leader() != null)
                .collect(Collectors.toMap(
                        TopicPartitionInfo::partition,
                        partition -> partition.leader().id()));
    }

    /** Who leads a partition that has a leader. */
    public int leader(String topic, int partition) throws Exception {
        return requireNonNull(leaders(topic).get(partition), "no leader of " + topic + "-" + partition);
    }

    /** Requests a reassignment of the partition to {@code brokers}, with the first as the leader. */
    public void reassign(String topic, int partition, List<Integer> brokers) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(topic, partition),
                        java.util.Optional.of(new NewPartitionReassignment(brokers))))
                .all()
                .get(30, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
        EmbeddedNodes.inParallel(List.copyOf(running.keySet()), this::stop);
    }
}
