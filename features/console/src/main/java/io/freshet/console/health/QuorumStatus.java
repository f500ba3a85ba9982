// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/** The status of the metadata quorum, as reported by its leader. */
public record QuorumStatus(Supplier<CompletableFuture<DescribeQuorumResponseData>> leader) {
    /** A voter is late if it has fetched nothing for so long. */
    private static final long LATE_MS = 5_000;

    /** A running node fetches at least twice a second. */
    private static final long RUNNING_MS = 1_500;

    /**
     * The quorum.
     *
     * @param late voters that the leader has not heard of for some seconds
     * @param observers running nodes that do not vote
     */
    public record Quorum(int leaderId, List<Integer> voters, List<Integer> late, List<Integer> observers) {
        public static final Quorum UNKNOWN = new Quorum(-1, List.of(), List.of(), List.of());
    }

    /** Returns {@link Quorum#UNKNOWN} if no leader responds. */
    public CompletableFuture<Quorum> quorum() {
        return leader.get().thenApply(QuorumStatus::read).exceptionally(error -> Quorum.UNKNOWN);
    }

    /** The voters and observers that follow the leader now. */
    CompletableFuture<Set<Integer>> running() {
        return leader.get().thenApply(response -> {
            PartitionData log = response.topics().get(0).partitions().get(0);
            long newestMs = newestFetchMs(log);
            return Stream.concat(log.currentVoters().stream(), log.observers().stream())
                    .filter(node -> newestMs - node.lastFetchTimestamp() <= RUNNING_MS)
                    .map(ReplicaState::replicaId)
                    .collect(Collectors.toSet());
        });
    }

    private static long newestFetchMs(PartitionData log) {
        return log.currentVoters().stream()
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .max()
                .orElse(0);
    }

    private static Quorum read(DescribeQuorumResponseData response) {
        if (response.topics().isEmpty() || response.topics().get(0).partitions().isEmpty()) {
            return Quorum.UNKNOWN;
        }
        PartitionData log = response.topics().get(0).partitions().get(0);
        long newestMs = newestFetchMs(log);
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
                        .toList(),
                log.observers().stream()
                        .filter(observer -> newestMs - observer.lastFetchTimestamp() <= LATE_MS)
                        .map(ReplicaState::replicaId)
                        .sorted()
                        .toList());
    }
}
