// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.QuorumNode;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.storage.checkpoint.CheckpointNodes;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * A broker sends its checkpoints to the nodes of its replicated WAL, over the connections to their replicas.
 *
 * @param own the holder on this node, which needs no connection
 */
public record NodeCheckpoints(int brokerId, QuorumNode node, UUID storeId, Replicas replicas, CheckpointHolder own)
        implements CheckpointNodes {
    @Override
    public long origin() {
        UUID hash = UUID.nameUUIDFromBytes((node.clusterId() + storeId).getBytes(StandardCharsets.UTF_8));
        return hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
    }

    @Override
    public List<Integer> holders() {
        return node.manifests().wals(brokerId).stream()
                .filter(wal -> isEnabled() && !wal.isSealed())
                .map(WalState::placement)
                .flatMap(placement -> placement.stores().stream())
                .filter(WalStore::isReplica)
                .map(WalStore::nodeId)
                .filter(id -> id != WalStore.NO_NODE)
                .distinct()
                .toList();
    }

    @Override
    public List<Integer> all() {
        return isEnabled()
                ? replicas.nodes().nodes().stream().map(ReplicaNodes.Node::id).toList()
                : List.of();
    }

    private boolean isEnabled() {
        return FreshetVersion.of(node.image()) >= FreshetVersion.CHECKPOINT_COPIES;
    }

    @Override
    public CheckpointHolder of(int nodeId) {
        return replicas.of(nodeId) instanceof ReplicaProtocol.Client remote
                ? new CheckpointProtocol.Client(remote)
                : own;
    }
}
