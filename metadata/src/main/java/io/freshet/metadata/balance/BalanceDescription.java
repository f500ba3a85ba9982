// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.balance;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The active controller's view of the load, and the moves that it would currently plan.
 *
 * @param controllerId the node that plans
 * @param brokers all registered brokers, ascending by id
 * @param mean the load of each participating broker if the load were even
 * @param moves the proposed moves, at most {@link #MAX_MOVES}, whether or not the settings and limits allow them
 * @param isComplete whether {@code moves} lists all proposed moves
 * @param movesAllowed how many of them may begin now
 * @param movesInLastMinute how many have begun in the last 60 s
 * @param inProgress pending moves from any source, at most {@link #MAX_MOVES}
 * @param excludedPartitions partitions of excluded topics
 * @param restingPartitions partitions that stay because they were created or moved within the last minute
 * @param notes what delays moves or cannot be fixed, one sentence each
 */
public record BalanceDescription(
        int controllerId,
        BalanceSettings settings,
        List<BrokerState> brokers,
        Load mean,
        double meanPartitions,
        List<PlannedMove> moves,
        boolean isComplete,
        int movesAllowed,
        int movesInLastMinute,
        List<MoveInProgress> inProgress,
        int excludedPartitions,
        int restingPartitions,
        List<String> notes) {
    public static final int MAX_MOVES = 1_000;

    public BalanceDescription {
        brokers = List.copyOf(brokers);
        moves = List.copyOf(moves);
        inProgress = List.copyOf(inProgress);
        notes = List.copyOf(notes);
    }

    /**
     * One broker.
     *
     * @param whyNot why it is excluded from balancing; empty if it participates
     * @param partitions the number of partitions that it leads once the moves in progress have completed
     */
    public record BrokerState(int id, @Nullable String rack, String whyNot, Load load, int partitions) {}

    /** A move that is not done yet. */
    public record MoveInProgress(Uuid topicId, String topic, int partition, int fromBrokerId, int toBrokerId) {}
}
