// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/** What the metadata quorum's leader says of it. */
record QuorumFacts(Supplier<CompletableFuture<DescribeQuorumResponseData>> leader) {
    /** A voter is late if it has fetched nothing for so long. */
    private static final long LATE_MS = 5_000;

    /**
     * The quorum.
     *
     * @param late voters that the leader has not heard of for some seconds
     */
    record Quorum(int leaderId, List<Integer> voters, List<Integer> late) {
        static final Quorum UNKNOWN = new Quorum(-1, List.of(), List.of());
    }

    /** {@link Quorum#UNKNOWN} if no leader answers. */
    CompletableFuture<Quorum> quorum() {
        return leader.get().thenApply(QuorumFacts::read).exceptionally(error -> Quorum.UNKNOWN);
    }

    private static Quorum read(DescribeQuorumResponseData answer) {
        if (answer.topics().isEmpty() || answer.topics().get(0).partitions().isEmpty()) {
            return Quorum.UNKNOWN;
        }
        PartitionData log = answer.topics().get(0).partitions().get(0);
        long newestMs = log.currentVoters().stream()
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .max()
                .orElse(0);
        return new Quorum(
                log.leaderId(),
                log.currentVoters().stream()
                        .map(ReplicaState::replicaId)
                        .sorted()
                        .toList(),
                log.currentVoters().stream()
                        .filter(voter ->
                                voter.replicaId() != log.leaderId() && newestMs - voter.lastFetchTimestamp() > LATE_MS)
                        .map(ReplicaState::replicaId)
                        .sorted()
                        .toList());
    }
}
