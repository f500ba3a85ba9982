// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.record.MetadataLogSerde;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.MemberView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/**
 * Reassigns the partitions of dead brokers to serving brokers, as a deterministic function of the state. A partition moves only when every
 * S3 and express WAL of its old leader is sealed, because the new leader reads the records that are not yet uploaded from them. If records
 * may be in another WAL that only the old leader can read, the partition waits for that broker. The old leader remains recorded until then,
 * so that only one leader epoch is used.
 */
final class FailoverPlanner {
    /** The name of the topic configuration. */
    static final String LANE_CONFIG = "wal.lane";

    /** Far below what the log takes as one batch; the rest follows in the next. */
    static final int MAX_BATCH_BYTES = 3 << 20;

    private static final MetadataLogSerde SERDE = new MetadataLogSerde();

    private final MetadataImage image;
    private final Map<Integer, BrokerEligibility> standings;
    private final Reassignments pendingReassignments;
    private final ToLongFunction<Uuid> laneChangeOffset;
    private final int maxBatchBytes;

    FailoverPlanner(
            MetadataImage image,
            Map<Integer, BrokerEligibility> standings,
            Reassignments pendingReassignments,
            ToLongFunction<Uuid> laneChangeOffset,
            int maxBatchBytes) {
        this.image = image;
        this.standings = standings;
        this.pendingReassignments = pendingReassignments;
        this.laneChangeOffset = laneChangeOffset;
        this.maxBatchBytes = maxBatchBytes;
    }

    static FailoverPlanner of(Speculation state) {
        return of(state, BrokerEligibility.of(state));
    }

    /** The planner as it would be if the broker were gone and its WALs were sealed. */
    static FailoverPlanner without(Speculation state, int brokerId) {
        Map<Integer, BrokerEligibility> standings = new TreeMap<>(BrokerEligibility.of(state));
        standings.computeIfPresent(brokerId, (id, eligibility) -> eligibility.lost());
        return of(state, standings);
    }

    private static FailoverPlanner of(Speculation state, Map<Integer, BrokerEligibility> standings) {
        MemberView members = state.manifests().members();
        return new FailoverPlanner(
                state.image(), standings, members::pendingOwner, members::laneChangeOffset, MAX_BATCH_BYTES);
    }

    /** Where a partition was to move, {@link PendingReassignment#NONE} if nowhere. */
    interface Reassignments {
        int target(Uuid topicId, int partition);
    }

    List<ApiMessageAndVersion> plan() {
        return plan(Set.of());
    }

    /**
     * The next batch of changes; empty if there is nothing that can be done now.
     *
     * @param lagging brokers that take over only if no others can
     */
    List<ApiMessageAndVersion> plan(Set<Integer> lagging) {
        if (standings.values().stream().noneMatch(BrokerEligibility::isGone)) {
            return List.of();
        }
        List<Orphan> orphans = orphans();
        if (orphans.isEmpty()) {
            return List.of();
        }
        List<Integer> takers = takers();
        List<Integer> prompt =
                takers.stream().filter(id -> !lagging.contains(id)).toList();
        PartitionDistributor spread =
                new PartitionDistributor(prompt.isEmpty() ? takers : prompt, LeaderMoves.ledCounts(image));
        if (spread.size() == 0) {
            return List.of();
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int bytes = 0;
        int moves = 0;
        for (Orphan orphan : orphans) {
            // Whole rounds of the spread only, so that the next batch goes on as evenly.
            if (bytes >= maxBatchBytes && moves % spread.size() == 0) {
                break;
            }
            List<ApiMessageAndVersion> added = move(orphan, spread);
            records.addAll(added);
            bytes += added.stream()
                    .mapToInt(entry -> SERDE.recordSize(entry, cache))
                    .sum();
            moves++;
        }
        return records;
    }

    /** Brokers that may lead more; drained ones only if there are no others. */
    private List<Integer> takers() {
        List<Integer> welcome = BrokerEligibility.successors(image, standings);
        return welcome.isEmpty() ? ids(eligibility -> eligibility.isServing() && !eligibility.isStopping()) : welcome;
    }

    private List<Integer> ids(Predicate<BrokerEligibility> which) {
        return standings.values().stream()
                .filter(which)
                .map(BrokerEligibility::brokerId)
                .sorted()
                .toList();
    }

    /** Partitions whose leader is gone and has left nothing that only it can read; ordered by topic id and partition. */
    private List<Orphan> orphans() {
        Set<Integer> servingOrBack = new HashSet<>();
        standings.values().stream()
                .filter(eligibility -> !eligibility.isGone() || eligibility.hasOpenWal())
                .forEach(eligibility -> servingOrBack.add(eligibility.brokerId()));
        List<Orphan> orphans = new ArrayList<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                int leader = entry.getValue().leader;
                if (!servingOrBack.contains(leader)
                        && !waitsFor(image, laneChangeOffset, topic, standings.get(leader))) {
                    orphans.add(new Orphan(topic.id(), entry.getKey(), entry.getValue()));
                }
            }
        }
        orphans.sort((one, other) -> one.topicId.equals(other.topicId)
                ? Integer.compare(one.partitionId, other.partitionId)
                : one.topicId.compareTo(other.topicId));
        return orphans;
    }

    /** Whether records of the topic may be stored in a WAL that only this broker can read. */
    static boolean waitsFor(
            MetadataImage image,
            ToLongFunction<Uuid> laneChangeOffset,
            TopicImage topic,
            @Nullable BrokerEligibility leader) {
        if (leader == null || leader.walLanes().stream().allMatch(WalLanes::isShared)) {
            return false;
        }
        String named = image.configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                .get(LANE_CONFIG);
        return !WalLanes.isShared(WalLanes.effective(leader.walLanes(), named))
                || laneChangeOffset.applyAsLong(topic.id()) > leader.settledOffset();
    }

    private List<ApiMessageAndVersion> move(Orphan orphan, PartitionDistributor spread) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<Integer> wanted = LeaderMoves.wantedReplicas(orphan.partition);
        int pendingTarget = pendingReassignments.target(orphan.topicId, orphan.partitionId);
        int newLeader = pendingTarget != PendingReassignment.NONE && isWelcome(pendingTarget)
                ? pendingTarget
                : spread.nextAfter(orphan.partition.leader, standings, wanted::contains)
                        .orElseThrow();
        LeaderMoves.add(
                records,
                image,
                orphan.topicId,
                orphan.partitionId,
                orphan.partition,
                newLeader,
                pendingTarget != PendingReassignment.NONE);
        return records;
    }

    private boolean isWelcome(int brokerId) {
        BrokerEligibility eligibility = standings.get(brokerId);
        return eligibility != null && eligibility.isWelcome();
    }

    private record Orphan(Uuid topicId, int partitionId, PartitionRegistration partition) {}
}
