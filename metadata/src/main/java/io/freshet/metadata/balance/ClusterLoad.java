// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.balance;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What a plan starts from.
 *
 * @param brokers ascending by id; at least every one that takes part
 * @param partitions in any order; those of brokers that take no part may be left out
 * @param nonIdempotentTopics the topics that are written without idempotence
 * @param restingCounts by broker id, how many of its partitions become movable within a minute
 */
public record ClusterLoad(
        List<Broker> brokers,
        List<Led> partitions,
        Set<Uuid> nonIdempotentTopics,
        Map<Integer, Integer> restingCounts) {
    public ClusterLoad {
        brokers = List.copyOf(brokers);
        partitions = List.copyOf(partitions);
    }

    public ClusterLoad(List<Broker> brokers, List<Led> partitions) {
        this(brokers, partitions, Set.of(), Map.of());
    }

    /**
     * One broker.
     *
     * @param takesPart whether it may give and take partitions; the mean is that of those which do
     */
    public record Broker(int id, @Nullable String rack, boolean takesPart) {}

    /**
     * A partition and its leader, or its future leader if a move is in progress.
     *
     * @param isMovable whether it may move now
     */
    public record Led(
            Uuid topicId,
            String topic,
            int partition,
            int leader,
            Load load,
            boolean isMovable,
            List<Integer> replicas,
            HomeZone home) {
        public Led(
                Uuid topicId,
                String topic,
                int partition,
                int leader,
                Load load,
                boolean isMovable,
                List<Integer> replicas) {
            this(topicId, topic, partition, leader, load, isMovable, replicas, HomeZone.NONE);
        }
    }
}
