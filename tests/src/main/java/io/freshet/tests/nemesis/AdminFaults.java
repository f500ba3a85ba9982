// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.common.runtime.Threads;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RetriableException;

/** Faults that an administrator causes through the Admin API. */
public final class AdminFaults {
    private static final int MOVE_TIMEOUT_MS = 5_000;
    private static final int UNREGISTER_ATTEMPTS = 60;
    private static final int CONFIG_TIMEOUT_MS = 120_000;

    private AdminFaults() {}

    /** Reassigns about half of all partitions at the beginning, and again at the end. */
    static Disruption move(Cluster cluster, long seed) {
        Random random = new Random(seed);
        return Disruption.of("move partitions", () -> reassign(cluster, random), () -> reassign(cluster, random));
    }

    private static void reassign(Cluster cluster, Random random) throws IOException, InterruptedException {
        try (Admin admin = admin(cluster, MOVE_TIMEOUT_MS)) {
            Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
            var topics = admin.describeTopics(admin.listTopics().names().get());
            for (TopicDescription topic : topics.allTopicNames().get().values()) {
                for (TopicPartitionInfo partition : topic.partitions()) {
                    List<Integer> brokers = new ArrayList<>(cluster.brokerIds());
                    Collections.shuffle(brokers, random);
                    if (random.nextBoolean()) {
                        moves.put(
                                new TopicPartition(topic.name(), partition.partition()),
                                Optional.of(new NewPartitionReassignment(brokers.subList(0, 1))));
                    }
                }
            }
            admin.alterPartitionReassignments(moves).all().get();
        } catch (ExecutionException e) {
            // A concurrent fault can prevent the move, and a drained or starting broker cannot be its target.
            if (!(e.getCause() instanceof RetriableException
                    || e.getCause() instanceof InvalidReplicaAssignmentException)) {
                throw new IOException("Failed to move partitions: " + e.getCause(), e);
            }
        }
    }

    static Disruption routing(Cluster cluster, String value) {
        return Disruption.of(
                "zone.routing=" + value,
                () -> setRouting(cluster, value),
                () -> alter(cluster, "", "zone.routing", "", AlterConfigOp.OpType.DELETE));
    }

    /** Sets {@code zone.routing} for the whole cluster. */
    public static void setRouting(Cluster cluster, String value) throws IOException, InterruptedException {
        alter(cluster, "", "zone.routing", value, AlterConfigOp.OpType.SET);
    }

    static void setDrained(Cluster cluster, int id, boolean isDrained) throws IOException, InterruptedException {
        alter(cluster, Integer.toString(id), "broker.drained", Boolean.toString(isDrained), AlterConfigOp.OpType.SET);
    }

    /** Retries until the session of the stopped broker has expired. */
    static void unregister(Cluster cluster, int id) throws IOException, InterruptedException {
        try (Admin admin = admin(cluster, CONFIG_TIMEOUT_MS)) {
            for (int attempt = 1; ; attempt++) {
                try {
                    admin.unregisterBroker(id).all().get();
                    return;
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof BrokerIdNotRegisteredException) {
                        return; // an attempt whose response timed out has succeeded
                    }
                    if (!(e.getCause() instanceof InvalidRequestException) || attempt == UNREGISTER_ATTEMPTS) {
                        throw new IOException("Failed to unregister broker " + id + ": " + e.getCause(), e);
                    }
                }
                Threads.pause(Duration.ofMillis(500));
            }
        }
    }

    /** @param broker empty for all brokers */
    private static void alter(Cluster cluster, String broker, String key, String value, AlterConfigOp.OpType operation)
            throws IOException, InterruptedException {
        try (Admin admin = admin(cluster, CONFIG_TIMEOUT_MS)) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, broker),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), operation))))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            throw new IOException("Failed to change " + key + ": " + e.getCause(), e);
        }
    }

    private static Admin admin(Cluster cluster, int timeoutMs) {
        return Admin.create(Map.of(
                "bootstrap.servers", cluster.bootstrap(),
                "request.timeout.ms", MOVE_TIMEOUT_MS,
                "default.api.timeout.ms", timeoutMs));
    }
}
