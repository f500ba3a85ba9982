// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.utils.Utils;

/** What a rehearsal asks of a cluster. Calls block; errors are FreshetExceptions. Thread-safe. */
public final class ClusterAdmin implements AutoCloseable {
    private final Admin admin;

    public ClusterAdmin(Map<String, ?> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putIfAbsent("default.api.timeout.ms", "30000");
        try {
            admin = Admin.create(settings);
        } catch (KafkaException e) {
            throw failed(e);
        }
    }

    public TopicDescription describe(String topic) {
        return await(admin.describeTopics(List.of(topic)).allTopicNames())
                .values()
                .iterator()
                .next();
    }

    /** What was set for the topic itself; values that the cluster keeps secret are empty. */
    public Map<String, String> settings(String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> own = new HashMap<>();
        await(admin.describeConfigs(List.of(resource)).all()).values().iterator().next().entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .forEach(entry -> own.put(entry.name(), Objects.requireNonNullElse(entry.value(), "")));
        return own;
    }

    /** A broker setting; empty if the broker does not report it. */
    public Optional<String> brokerSetting(String name) {
        ConfigResource broker = new ConfigResource(
                ConfigResource.Type.BROKER, Integer.toString(brokers().get(0)));
        try {
            ConfigEntry entry = await(admin.describeConfigs(List.of(broker)).all())
                    .values()
                    .iterator()
                    .next()
                    .get(name);
            return entry == null ? Optional.empty() : Optional.ofNullable(entry.value());
        } catch (FreshetException e) {
            return Optional.empty();
        }
    }

    public void create(String topic, int partitions, Map<String, String> settings) {
        NewTopic wanted = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(settings);
        await(admin.createTopics(List.of(wanted)).all());
    }

    public void set(String topic, String name, String value) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        await(admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
    }

    /** By partition, where committed records end now. */
    public Map<Integer, Long> ends(String topic, int partitions) {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            wanted.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        Map<Integer, Long> ends = new HashMap<>();
        await(admin.listOffsets(wanted, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                        .all())
                .forEach((partition, found) -> ends.put(partition.partition(), found.offset()));
        return ends;
    }

    public List<Integer> brokers() {
        return await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .sorted()
                .toList();
    }

    /** Id of the broker that leads partition 0; -1 if none does. */
    public int leader(String topic) {
        TopicPartitionInfo first = describe(topic).partitions().get(0);
        return first.leader() == null ? -1 : first.leader().id();
    }

    /** Of partition 0. It rises when another broker takes over, and when the leader restarts. */
    public int leaderEpoch(String topic) {
        TopicPartition first = new TopicPartition(topic, 0);
        return await(admin.listOffsets(Map.of(first, OffsetSpec.latest()), new ListOffsetsOptions().timeoutMs(5_000))
                        .partitionResult(first))
                .leaderEpoch()
                .orElse(-1);
    }

    /** The addresses of all brokers, as bootstrap servers. */
    public String addresses() {
        return await(admin.describeCluster().nodes()).stream()
                .map(node -> Utils.formatAddress(node.host(), node.port()))
                .collect(Collectors.joining(","));
    }

    /** Makes the broker the leader of all partitions, and returns the seconds until it led partition 0. */
    public double move(String topic, int partitions, int broker, Waiter waiter) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            moves.put(new TopicPartition(topic, partition), Optional.of(new NewPartitionReassignment(List.of(broker))));
        }
        await(admin.alterPartitionReassignments(moves).all());
        return waiter.await("broker " + broker + " has not become the leader", () -> leader(topic) == broker);
    }

    /** Also if it is not there any more. */
    public void delete(Collection<String> topics) {
        try {
            await(admin.deleteTopics(topics).all());
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING) {
                throw e;
            }
        }
    }

    private static <T> T await(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw failed(FreshetException.unwrap(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while waiting for the cluster", e);
        }
    }

    private static FreshetException failed(Throwable error) {
        boolean isMissing = error instanceof UnknownTopicOrPartitionException;
        return new FreshetException(
                isMissing ? ErrorKind.MISSING : ErrorKind.UNAVAILABLE,
                isMissing
                        ? "The topic does not exist; see kafka-topics.sh --list"
                        : "The request to the cluster failed: " + error.getMessage()
                                + "; check --bootstrap-server and --command-config",
                error);
    }

    @Override
    public void close() {
        admin.close();
    }
}
