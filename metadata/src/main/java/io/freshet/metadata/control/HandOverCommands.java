// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.ClusterController.PartitionHandOver;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/** Moves of partitions that their present leader has stopped and emptied. Metadata thread. */
final class HandOverCommands {
    static final int MAX_PARTITIONS = 20_000;

    private HandOverCommands() {}

    static Decision<List<Boolean>> handOver(
            Speculation state, int brokerId, long brokerEpoch, List<PartitionHandOver> partitions) {
        StreamCommands.requireBrokerEpoch(state.image(), brokerId, brokerEpoch);
        MemberState member = state.manifests().members().member(brokerId);
        if (member != null && member.hasEnded()) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "The session of broker " + brokerId + ", epoch " + brokerEpoch
                            + ", has ended; it has no partitions left to hand over");
        }
        if (partitions.size() > MAX_PARTITIONS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot hand over " + partitions.size() + " partitions at once; the maximum is " + MAX_PARTITIONS);
        }
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(state);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<Boolean> isMoved = new ArrayList<>();
        for (PartitionHandOver wanted : partitions) {
            PartitionRegistration partition = ledBy(state, brokerId, wanted);
            if (wanted.targetBrokerId() == brokerId) {
                if (partition != null) {
                    records.add(LeaderMoves.versioned(state.image(), reacquired(brokerId, wanted)));
                }
                isMoved.add(partition != null);
                continue;
            }
            BrokerEligibility target = standings.get(wanted.targetBrokerId());
            boolean canMove = partition != null && target != null && target.isServing() && !target.isStopping();
            if (canMove && partition != null) {
                boolean hasPendingReassignment =
                        state.manifests().members().pendingOwner(wanted.topicId(), wanted.partition())
                                != PendingReassignment.NONE;
                LeaderMoves.add(
                        records,
                        state.image(),
                        wanted.topicId(),
                        wanted.partition(),
                        partition,
                        wanted.targetBrokerId(),
                        hasPendingReassignment);
            }
            isMoved.add(canMove);
        }
        return Decision.of(records, List.copyOf(isMoved));
    }

    /** Keeps the leader under a new leader epoch. Pending reassignments are preserved. */
    private static PartitionChangeRecord reacquired(int brokerId, PartitionHandOver wanted) {
        return new PartitionChangeRecord()
                .setTopicId(wanted.topicId())
                .setPartitionId(wanted.partition())
                .setLeader(brokerId);
    }

    private static @Nullable PartitionRegistration ledBy(Speculation state, int brokerId, PartitionHandOver wanted) {
        TopicImage topic = state.image().topics().getTopic(wanted.topicId());
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(wanted.partition());
        return partition != null && partition.leader == brokerId && partition.leaderEpoch == wanted.leaderEpoch()
                ? partition
                : null;
    }
}
