// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.server.common.KRaftVersion;

/**
 * The stored election state at startup, without two values that would make Kafka's client (4.4.0) fail at every start until there is a new
 * epoch. The voter set is stored in the log, never here.
 *
 * <ul>
 *   <li>A vote for this node in an epoch that another node won: the client would start as a candidate. If it has since followed the winner,
 *       its log holds records of that epoch, and its peers reject its vote requests as invalid. The known leader prevents it from voting in
 *       that epoch, just as the vote does.
 *   <li>A leader that is not in the log's voter set: an observer does not flush, so a power failure may lose the records that made the
 *       leader a voter but keep this file. The client would know the leader but not its address, and would treat the leader's first
 *       response as an illegal state. An unknown leader is rediscovered. It was elected either without this node's vote or with the
 *       retained one, so no other node can be elected in its epoch.
 * </ul>
 */
final class SanitizedElectionState implements QuorumStateStore {
    private final QuorumStateStore stored;
    private final int nodeId;
    private final IntPredicate isVoter;

    /** {@code isVoter}: whether the last voters in the log have the node of this id; asked when the election is read. */
    SanitizedElectionState(QuorumStateStore stored, int nodeId, IntPredicate isVoter) {
        this.stored = stored;
        this.nodeId = nodeId;
        this.isVoter = isVoter;
    }

    @Override
    public Optional<ElectionState> readElectionState() {
        return stored.readElectionState().map(this::settled);
    }

    private ElectionState settled(ElectionState read) {
        if (!read.hasLeader() || read.isLeader(nodeId)) {
            return read;
        }
        Optional<ReplicaKey> vote = read.optionalVotedKey().filter(voted -> voted.id() != nodeId);
        if (isVoter.test(read.leaderId())) {
            return ElectionState.withElectedLeader(read.epoch(), read.leaderId(), vote, Set.of());
        }
        return vote.map(voted -> ElectionState.withVotedCandidate(read.epoch(), voted, Set.of()))
                .orElseGet(() -> ElectionState.withUnknownLeader(read.epoch(), Set.of()));
    }

    @Override
    public void writeElectionState(ElectionState latest, KRaftVersion version) {
        stored.writeElectionState(latest, version);
    }

    @Override
    public Path path() {
        return stored.path();
    }

    @Override
    public void clear() {
        stored.clear();
    }
}
