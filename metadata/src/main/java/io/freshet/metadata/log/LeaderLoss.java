// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData.PartitionData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData.ReplicaInfo;
import org.apache.kafka.common.message.EndQuorumEpochRequestData.TopicData;
import org.jspecify.annotations.Nullable;

/**
 * Starts an election before the fetch timeout if the leader's process is gone: its connection was closed, and reconnecting fails. The local
 * Raft client then gets the request that a resigning leader would have sent, which only shortens its timer. After a false alarm, the
 * voters that still reach the leader reject the pre-vote. Thread-safe.
 */
final class LeaderLoss {
    /** Longer than the reconnect backoff, during which requests fail without an attempt to connect. */
    private static final long MIN_FAILING_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The first round fails if the voter whose turn completes the majority has a shorter log. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** Enough for an election and the fencing of the leader's broker. */
    private static final long LOST_NS = TimeUnit.SECONDS.toNanos(5);

    private final int nodeId;
    private final long requestTimeoutNs;
    private final Supplier<Set<Integer>> voterIds;
    private final Consumer<EndQuorumEpochRequestData> client;

    private @Nullable Contact contact;
    private @Nullable Long dueNs;
    /** The last contact with the leader whose connection was closed. */
    private volatile @Nullable Contact lost;

    private record Contact(int leaderId, int leaderEpoch, long atNs) {}

    LeaderLoss(
            int nodeId,
            long requestTimeoutMs,
            Supplier<Set<Integer>> voterIds,
            Consumer<EndQuorumEpochRequestData> client) {
        this.nodeId = nodeId;
        this.requestTimeoutNs = TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs);
        this.voterIds = voterIds;
        this.client = client;
    }

    synchronized void onFetched(int leaderId, int leaderEpoch, long nowNs) {
        contact = new Contact(leaderId, leaderEpoch, nowNs);
        dueNs = null;
        if (lostLeaderId(nowNs) == leaderId) {
            lost = null;
        }
    }

    /** The leader whose connection was closed a moment ago, even if it has a successor; -1 if there is none. */
    int lostLeaderId(long nowNs) {
        Contact last = lost;
        return last != null && nowNs - last.atNs < LOST_NS ? last.leaderId : -1;
    }

    /** A fetch got no response. That is ignored if it may have timed out, because the leader could be paused. */
    synchronized void onDisconnected(int destinationId, long nowNs) {
        Contact last = contact;
        if (last == null || last.leaderId != destinationId || nowNs - last.atNs >= requestTimeoutNs) {
            return;
        }
        if (dueNs == null) {
            lost = last;
            dueNs = nowNs + MIN_FAILING_NS;
        } else if (nowNs - dueNs >= 0) {
            dueNs = nowNs + RETRY_NS;
            Set<Integer> voters = voterIds.get();
            if (voters.contains(nodeId) && voters.contains(last.leaderId)) {
                client.accept(resignation(last, voters));
            }
        }
    }

    /** All voters compute the same order of successors, so they do not become candidates at the same time. */
    private static EndQuorumEpochRequestData resignation(Contact lost, Set<Integer> voters) {
        List<ReplicaInfo> successors = voters.stream()
                .sorted(Comparator.comparing((Integer id) -> id == lost.leaderId)
                        .thenComparing(id -> id))
                .map(id -> new ReplicaInfo().setCandidateId(id))
                .toList();
        PartitionData partition = new PartitionData()
                .setLeaderId(lost.leaderId)
                .setLeaderEpoch(lost.leaderEpoch)
                .setPreferredCandidates(successors);
        return new EndQuorumEpochRequestData()
                .setTopics(List.of(new TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(partition))));
    }
}
