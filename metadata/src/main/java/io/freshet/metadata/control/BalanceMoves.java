// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.balance.PartitionLoad;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.metadata.control.ClusterLoads.PartitionKey;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/**
 * The moves that balancing has begun lately: they count against the limit, and one that its leader does not make in time is
 * taken back. Their partitions rest, as do all others that have moved lately, and new partitions whose producers are unknown. Soft
 * state of the active controller. Metadata thread.
 */
final class BalanceMoves {
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final Map<PartitionKey, Begun> begun = new HashMap<>();

    BalanceMoves(Clock clock) {
        this.clock = clock;
    }

    /** When each partition last changed its leader, for any reason. */
    private final Map<PartitionKey, Long> moved = new HashMap<>();

    /** When each new partition was created, until a broker reports a write to it. */
    private final Map<PartitionKey, Long> created = new HashMap<>();

    private record Begun(int target, long atNs) {}

    void clear() {
        begun.clear();
        moved.clear();
        created.clear();
    }

    void noteCreated(PartitionKey partition) {
        created.put(partition, clock.nanoTime());
    }

    /** A report that lists writes to a partition also shows whether its producers are idempotent. */
    void noteWrites(LoadReport report) {
        for (PartitionLoad partition : report.hottest()) {
            if (partition.load().bytesIn() > 0) {
                created.remove(new PartitionKey(partition.topicId(), partition.partition()));
            }
        }
    }

    /** The partition has another leader from now on. */
    void noteMoved(PartitionKey partition) {
        moved.put(partition, clock.nanoTime());
    }

    /** How many moves were begun in the last minute; to be asked after {@link #resting}. */
    int begunCount() {
        return begun.size();
    }

    /** Partitions that have moved, or were to, within the last minute, and those that were created in it and have no reported writes. */
    Set<PartitionKey> resting() {
        long nowNs = clock.nanoTime();
        begun.values().removeIf(move -> nowNs - move.atNs >= MINUTE_NS);
        moved.values().removeIf(atNs -> nowNs - atNs >= MINUTE_NS);
        created.values().removeIf(atNs -> nowNs - atNs >= MINUTE_NS);
        Set<PartitionKey> resting = new HashSet<>(begun.keySet());
        resting.addAll(created.keySet());
        resting.addAll(moved.keySet());
        return resting;
    }

    /** Starts the moves that are still valid and returns their pending reassignment records. */
    List<ApiMessageAndVersion> begin(Speculation state, List<PlannedMove> moves) {
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(state);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (PlannedMove move : moves) {
            PartitionRegistration partition = partition(state, move);
            BrokerEligibility target = standings.get(move.toBrokerId());
            if (partition != null
                    && partition.leader == move.fromBrokerId()
                    && !LeaderMoves.isReassigning(partition)
                    && target != null
                    && target.isWelcome()
                    && state.manifests().members().pendingOwner(move.topicId(), move.partition())
                            == PendingReassignment.NONE) {
                records.add(reassignment(move.topicId(), move.partition(), move.toBrokerId()));
                begun.put(
                        new PartitionKey(move.topicId(), move.partition()),
                        new Begun(move.toBrokerId(), clock.nanoTime()));
            }
        }
        return records;
    }

    private static @Nullable PartitionRegistration partition(Speculation state, PlannedMove move) {
        TopicImage topic = state.image().topics().getTopic(move.topicId());
        return topic == null ? null : topic.partitions().get(move.partition());
    }

    /** Whether any pending reassignment created by the balancer must be canceled. */
    boolean isAnyStuck(List<PendingReassignment> pendingReassignments, boolean all) {
        return pendingReassignments.stream().anyMatch(reassignment -> isStuck(reassignment, all));
    }

    private boolean isStuck(PendingReassignment reassignment, boolean all) {
        Begun move = begun.get(new PartitionKey(reassignment.topicId(), reassignment.partition()));
        return move != null
                && move.target == reassignment.targetBrokerId()
                && (all || clock.nanoTime() - move.atNs > TIMEOUT_NS);
    }

    /** Returns the records that cancel the balancer's pending reassignments: either all of them or those that have timed out. */
    List<ApiMessageAndVersion> takeBack(Speculation state, boolean all) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (PendingReassignment reassignment : state.manifests().members().pendingReassignments()) {
            if (isStuck(reassignment, all)) {
                records.add(reassignment(reassignment.topicId(), reassignment.partition(), PendingReassignment.NONE));
            }
        }
        return records;
    }

    private static ApiMessageAndVersion reassignment(Uuid topicId, int partition, int target) {
        return new PendingReassignmentRecord(new PendingReassignment(topicId, partition, target)).versioned();
    }
}
