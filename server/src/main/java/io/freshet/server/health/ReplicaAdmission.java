// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.QuorumNode;
import io.freshet.wal.replica.LocalReplica;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.metadata.BrokerRegistration;

/** Keeps a started node unready until the WALs that need its replica use it again, so that a rolling restart leaves them two stores. Thread-safe. */
public final class ReplicaAdmission {
    private final int nodeId;
    private final QuorumNode node;
    private final LocalReplica replica;

    private volatile boolean wasAdmitted;

    public ReplicaAdmission(int nodeId, QuorumNode node, LocalReplica replica) {
        this.nodeId = nodeId;
        this.node = node;
        this.replica = replica;
    }

    /** A failed disk is reported by the brokers instead, because the rest of this node works. */
    public List<String> problems() {
        if (wasAdmitted || replica.hasFailed() || !isCandidate()) {
            return List.of();
        }
        List<Integer> brokers = node.manifests().wals().stream()
                .filter(wal -> isWritten(wal)
                        && wal.placement().isReplicated()
                        && needs(nodeId, replica.mark(), wal.placement().stores(), this::isMember))
                .map(WalState::brokerId)
                .toList();
        wasAdmitted = brokers.isEmpty();
        return brokers.isEmpty()
                ? List.of()
                : List.of("the brokers " + brokers
                        + " do not write their WALs to this node yet; they begin after their next upload");
    }

    private boolean isWritten(WalState wal) {
        BrokerRegistration owner = node.image().cluster().broker(wal.brokerId());
        return owner != null && !owner.fenced() && owner.epoch() == wal.registration();
    }

    private boolean isCandidate() {
        return node.isCommittedVoter()
                || node.manifests()
                        .member(nodeId)
                        .filter(member -> member.lanes().hasReplica())
                        .isPresent();
    }

    private boolean isMember(int id) {
        return node.voter(id).isPresent() || node.image().cluster().broker(id) != null;
    }

    /** Whether the WAL has a stale position on this node, or a vacant one that this node could take. Any node may fill either. */
    static boolean needs(int nodeId, Optional<String> mark, List<WalStore> stores, IntPredicate isMember) {
        return stores.stream()
                .filter(store -> store.nodeId() == nodeId)
                .findAny()
                .map(own -> !mark.equals(Optional.of(own.mark())))
                .orElseGet(
                        () -> stores.stream().anyMatch(store -> !store.isMarked() || !isMember.test(store.nodeId())));
    }
}
