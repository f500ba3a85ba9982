// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.stream.WalState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.ReplicaStamp;
import io.freshet.wal.replica.ReplicaStamper;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The stamps of WAL replicas in the quorum. Thread-safe. */
public record QuorumStamps(MetadataNode node) implements ReplicaStamper.Quorum {
    @Override
    public boolean hasStamps() {
        return FreshetVersion.of(node.image()) >= FreshetVersion.REPLICA_STAMPS;
    }

    @Override
    public CompletableFuture<Void> caughtUp() {
        return node.controller().barrier();
    }

    @Override
    public List<WalState> wals() {
        return node.manifests().wals();
    }

    @Override
    public long recorded(String diskId) {
        return ReplicaStamp.recorded(node.catalog(), diskId);
    }

    @Override
    public CompletableFuture<Void> record(String diskId, long counter) {
        return node.controller().stampReplica(new ReplicaStamp(diskId, counter));
    }
}
