// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.quorum.ReplicaMembers;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.ReplicaNodes;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.metadata.BrokerRegistration;

/** Keeps a started node unready until the WALs that need its replica use it again, so that a rolling restart leaves them two stores. Thread-safe. */
public final class ReplicaAdmission {
    private final int nodeId;
    private final String rack;
    private final QuorumNode node;
    private final LocalReplica replica;

    private volatile boolean wasAdmitted;

    /** @param rack empty if this node has none */
    public ReplicaAdmission(int nodeId, String rack, QuorumNode node, LocalReplica replica) {
        this.nodeId = nodeId;
        this.rack = rack;
        this.node = node;
        this.replica = replica;
    }

    /** A failed disk is reported by the brokers instead, because the rest of this node works. */
    public List<Problem> problems() {
        if (wasAdmitted || replica.hasFailed() || !isCandidate()) {
            return List.of();
        }
        List<ReplicaNodes.Node> nodes = ReplicaMembers.of(node.image(), node.voterIds(), node.manifests()::member)
                .nodes();
        Candidate self = new Candidate(nodeId, rack, replica.mark(), nodes);
        List<Integer> brokers = node.manifests().wals().stream()
                .filter(wal -> isWritten(wal)
                        && wal.placement().isReplicated()
                        && self.isNeededBy(wal.placement().stores()))
                .map(WalState::brokerId)
                .toList();
        wasAdmitted = brokers.isEmpty();
        return brokers.isEmpty()
                ? List.of()
                : List.of(Problem.unready(
                        "admission",
                        "the brokers " + brokers
                                + " do not write their WALs to this node yet; they begin after their next upload",
                        "Keep the other nodes running until they do. If this lasts, check the logs of those brokers"));
    }

    private boolean isCandidate() {
        return node.isCommittedVoter()
                || node.manifests()
                        .member(nodeId)
                        .filter(member -> member.lanes().hasReplica())
                        .isPresent();
    }

    private boolean isWritten(WalState wal) {
        BrokerRegistration owner = node.image().cluster().broker(wal.brokerId());
        return owner != null && !owner.fenced() && owner.epoch() == wal.registration();
    }

    /** @param nodes all that hold replicas */
    record Candidate(int id, String rack, Optional<String> mark, List<ReplicaNodes.Node> nodes) {
        /** Whether the WAL has a stale position on this node, or a vacant one that this node can take. Any node may fill either. */
        boolean isNeededBy(List<WalStore> stores) {
            for (WalStore store : stores) {
                if (store.nodeId() == id) {
                    return !mark.equals(Optional.of(store.mark()));
                }
            }
            List<ReplicaNodes.Node> working = nodes.stream()
                    .filter(other ->
                            stores.stream().anyMatch(store -> store.isMarked() && store.nodeId() == other.id()))
                    .toList();
            return working.size() < stores.size() && !mayPreferAnotherRack(working);
        }

        /** An owner waits for an unavailable node instead of using a rack twice. The racks of dedicated controllers are unknown here. */
        private boolean mayPreferAnotherRack(List<ReplicaNodes.Node> working) {
            return !rack.isEmpty()
                    && working.stream().anyMatch(used -> used.rack() == null || rack.equals(used.rack()))
                    && nodes.stream()
                            .filter(other -> other.id() != id && !working.contains(other))
                            .map(ReplicaNodes.Node::rack)
                            .anyMatch(other -> other == null
                                    || other.isEmpty()
                                    || working.stream().noneMatch(used -> other.equals(used.rack())));
        }
    }
}
