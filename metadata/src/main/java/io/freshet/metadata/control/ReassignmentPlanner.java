// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the pending reassignments, so that each partition led by a leaving broker has one and all of them can be completed. Depends
 * only on the state.
 */
final class ReassignmentPlanner {
    static final int MAX_CHANGES = 20_000;

    private final MetadataImage image;
    private final Map<Integer, BrokerEligibility> standings;
    private final List<PendingReassignment> pendingReassignments;
    private final List<ApiMessageAndVersion> records = new ArrayList<>();

    ReassignmentPlanner(
            MetadataImage image,
            Map<Integer, BrokerEligibility> standings,
            List<PendingReassignment> pendingReassignments) {
        this.image = image;
        this.standings = standings;
        this.pendingReassignments = pendingReassignments;
    }

    static ReassignmentPlanner of(Speculation state) {
        return new ReassignmentPlanner(
                state.image(),
                BrokerEligibility.of(state),
                state.manifests().members().pendingReassignments());
    }

    /** The next batch of changes; empty if the pending reassignments are up to date. */
    List<ApiMessageAndVersion> plan() {
        boolean isAnyoneLeaving = standings.values().stream().anyMatch(this::isLeaving);
        Map<Uuid, Map<Integer, Integer>> standing = new HashMap<>();
        for (PendingReassignment reassignment : pendingReassignments) {
            if (records.size() >= MAX_CHANGES) {
                return records;
            }
            PendingReassignment repaired = repaired(reassignment);
            if (repaired == null) {
                records.add(new PendingReassignmentRecord(new PendingReassignment(
                                reassignment.topicId(), reassignment.partition(), PendingReassignment.NONE))
                        .versioned());
            } else {
                standing.computeIfAbsent(reassignment.topicId(), id -> new HashMap<>())
                        .put(reassignment.partition(), repaired.targetBrokerId());
                if (!repaired.equals(reassignment)) {
                    records.add(new PendingReassignmentRecord(repaired).versioned());
                }
            }
        }
        if (isAnyoneLeaving) {
            emptyLeavers(standing);
        }
        return records;
    }

    private boolean isLeaving(BrokerEligibility broker) {
        return broker.isServing() && broker.isLeaving();
    }

    /** Returns the reassignment in a form that can be completed, or null if there is none and it can safely be dropped. */
    private @Nullable PendingReassignment repaired(PendingReassignment reassignment) {
        TopicImage topic = image.topics().getTopic(reassignment.topicId());
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(reassignment.partition());
        if (partition == null || partition.leader == reassignment.targetBrokerId()) {
            return null;
        }
        if (canTake(reassignment.targetBrokerId())) {
            return reassignment;
        }
        if (!LeaderMoves.isReassigning(partition)) {
            return null;
        }
        // A reassignment goes on when one of its brokers is back.
        return LeaderMoves.wantedReplicas(partition).stream()
                .filter(this::canTake)
                .findFirst()
                .map(target -> new PendingReassignment(reassignment.topicId(), reassignment.partition(), target))
                .orElse(reassignment);
    }

    private boolean canTake(int brokerId) {
        BrokerEligibility broker = standings.get(brokerId);
        return broker != null && broker.isServing() && !broker.isStopping();
    }

    private void emptyLeavers(Map<Uuid, Map<Integer, Integer>> pendingTargets) {
        List<Integer> welcome = BrokerEligibility.successors(image, standings);
        PartitionDistributor spread = new PartitionDistributor(welcome, LeaderMoves.ledCounts(image));
        if (welcome.isEmpty()) {
            return;
        }
        for (TopicImage topic : LeaderMoves.inOrder(image)) {
            Map<Integer, Integer> ofTopic = pendingTargets.getOrDefault(topic.id(), Map.of());
            for (Map.Entry<Integer, PartitionRegistration> entry : new TreeMap<>(topic.partitions()).entrySet()) {
                PartitionRegistration partition = entry.getValue();
                BrokerEligibility leader = standings.get(partition.leader);
                if (leader == null || !isLeaving(leader) || ofTopic.containsKey(entry.getKey())) {
                    continue;
                }
                if (records.size() >= MAX_CHANGES) {
                    return;
                }
                List<Integer> wanted = LeaderMoves.wantedReplicas(partition);
                int target = spread.nextAfter(partition.leader, standings, wanted::contains)
                        .orElseThrow();
                records.add(new PendingReassignmentRecord(new PendingReassignment(topic.id(), entry.getKey(), target))
                        .versioned());
            }
        }
    }
}
