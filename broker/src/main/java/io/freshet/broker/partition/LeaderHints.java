// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Returns the current leader to a client that contacted the wrong broker, which saves it a metadata request. */
public record LeaderHints(Supplier<MetadataImage> image) {
    public static boolean isWanted(Errors error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
    }

    /** Adds the partition's leader, as far as known, to {@code response}, and its address to {@code leaders}. */
    public void add(
            TopicPartition partition,
            String listenerName,
            FetchResponseData.PartitionData response,
            Map<Integer, Node> leaders) {
        PartitionRegistration known = leaderOf(partition, listenerName, leaders);
        if (known != null) {
            response.currentLeader().setLeaderId(known.leader).setLeaderEpoch(known.leaderEpoch);
        }
    }

    /** Finds the partition's leader and adds its address to {@code leaders}. Returns null if no broker is known to serve the partition. */
    public @Nullable PartitionRegistration leaderOf(
            TopicPartition partition, String listenerName, Map<Integer, Node> leaders) {
        MetadataImage present = image.get();
        TopicImage topic = present.topics().getTopic(partition.topic());
        PartitionRegistration registration =
                topic == null ? null : topic.partitions().get(partition.partition());
        if (registration == null) {
            return null;
        }
        BrokerRegistration broker = present.cluster().broker(registration.leader);
        if (broker != null && broker.fenced()) {
            return null; // The client had better ask for metadata in a moment.
        }
        if (broker != null) {
            broker.node(listenerName).ifPresent(node -> leaders.put(node.id(), node));
        }
        return registration;
    }
}
