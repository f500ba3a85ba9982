// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.QuorumNode;
import io.freshet.wal.replica.LocalReplica;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.metadata.BrokerRegistration;

/** Keeps a started voter unready until the running brokers use its replica again, so that a rolling restart leaves them two stores. Thread-safe. */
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
        if (wasAdmitted || replica.hasFailed() || !node.isCommittedVoter()) {
            return List.of();
        }
        List<Integer> brokers = node.manifests().wals().stream()
                .filter(wal -> isWritten(wal)
                        && wal.placement().isReplicated()
                        && needsThisVoter(wal.placement().stores()))
                .map(WalState::brokerId)
                .toList();
        wasAdmitted = brokers.isEmpty();
        return brokers.isEmpty()
                ? List.of()
                : List.of("the brokers " + brokers
                        + " do not write their WALs to this voter yet; they begin after their next upload");
    }

    private boolean isWritten(WalState wal) {
        BrokerRegistration owner = node.image().cluster().broker(wal.brokerId());
        return owner != null && !owner.fenced() && owner.epoch() == wal.registration();
    }

    /** A new voter takes the place of one that was removed. */
    private boolean needsThisVoter(List<WalStore> stores) {
        return stores.stream()
                .filter(store -> store.nodeId() == nodeId)
                .findAny()
                .map(own -> !replica.mark().equals(Optional.of(own.mark())))
                .orElseGet(() -> stores.stream()
                        .anyMatch(store -> node.voter(store.nodeId()).isEmpty()));
    }
}
