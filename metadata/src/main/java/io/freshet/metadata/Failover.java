// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.metadata.control.FailoverForecast;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/**
 * What would become of the partitions of brokers that die now, by the same rules that the active controller follows.
 *
 * @param moves those that go on elsewhere
 * @param waiting those that wait for their broker: only it can read all of their records
 */
public record Failover(List<Move> moves, List<Stay> waiting) {
    public Failover {
        moves = List.copyOf(moves);
        waiting = List.copyOf(waiting);
    }

    /** One partition and its next leader. */
    public record Move(String topic, int partition, int fromBrokerId, int toBrokerId) {}

    /** One partition that stays without a leader. */
    public record Stay(String topic, int partition, int brokerId) {}

    /** The forecast for {@code lostBrokerIds} together. A function of what this node has applied; takes milliseconds for ten thousand partitions. */
    public static Failover of(MetadataImage image, Manifests manifests, Set<Integer> lostBrokerIds) {
        return FailoverForecast.of(image, manifests, lostBrokerIds);
    }

    /** Selects the topics whose partitions on this broker fail over automatically. */
    public static Predicate<TopicImage> automaticTopics(MetadataImage image, Manifests manifests, int brokerId) {
        return FailoverForecast.automaticTopics(image, manifests, brokerId);
    }
}
