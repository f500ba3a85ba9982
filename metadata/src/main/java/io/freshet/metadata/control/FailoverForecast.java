// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.Failover;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.control.ClusterLoads.PartitionKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Asks the {@link FailoverPlanner} what it would do if some brokers were gone and their S3 WALs sealed. Any thread. */
public final class FailoverForecast {
    private FailoverForecast() {}

    /** See {@link Failover#of}. */
    public static Failover of(MetadataImage image, Manifests manifests, Set<Integer> lost) {
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(image, manifests.members(), manifests.wals());
        standings.replaceAll((id, eligibility) -> lost.contains(id) ? eligibility.lost() : eligibility);
        Map<PartitionKey, Integer> pendingReassignments = new HashMap<>();
        manifests
                .pendingReassignments()
                .forEach(reassignment -> pendingReassignments.put(
                        new PartitionKey(reassignment.topicId(), reassignment.partition()),
                        reassignment.targetBrokerId()));
        FailoverPlanner planner = new FailoverPlanner(
                image,
                standings,
                (topicId, partition) -> pendingReassignments.getOrDefault(
                        new PartitionKey(topicId, partition), PendingReassignment.NONE),
                manifests::laneChangeOffset,
                Integer.MAX_VALUE);
        return described(image, planner.plan(), lost);
    }

    /** See {@link Failover#automaticTopics}. */
    public static Predicate<TopicImage> automaticTopics(MetadataImage image, Manifests manifests, int brokerId) {
        BrokerEligibility leader =
                BrokerEligibility.of(image, manifests.members(), List.of()).get(brokerId);
        return topic -> !FailoverPlanner.waitsFor(image, manifests::laneChangeOffset, topic, leader);
    }

    private static Failover described(MetadataImage image, List<ApiMessageAndVersion> plan, Set<Integer> lost) {
        Map<PartitionKey, Integer> leaders = new HashMap<>();
        for (ApiMessageAndVersion planned : plan) {
            if (planned.message() instanceof PartitionChangeRecord change) {
                leaders.put(new PartitionKey(change.topicId(), change.partitionId()), change.leader());
            }
        }
        List<Failover.Move> moves = new ArrayList<>();
        List<Failover.Stay> waiting = new ArrayList<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions().forEach((number, partition) -> {
                if (!lost.contains(partition.leader)) {
                    return;
                }
                Integer next = leaders.get(new PartitionKey(topic.id(), number));
                if (next == null) {
                    waiting.add(new Failover.Stay(topic.name(), number, partition.leader));
                } else {
                    moves.add(new Failover.Move(topic.name(), number, partition.leader, next));
                }
            });
        }
        moves.sort(Comparator.comparing(Failover.Move::topic).thenComparing(Failover.Move::partition));
        waiting.sort(Comparator.comparing(Failover.Stay::topic).thenComparing(Failover.Stay::partition));
        return new Failover(moves, waiting);
    }
}
