// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.membership.Lease;
import io.freshet.broker.membership.LeaseExtension;
import io.freshet.broker.partition.Partitions;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.server.health.LeaseHealth;
import io.freshet.server.health.QuorumWatch;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.wal.s3.S3Wal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Extends a broker's lease by the fence checks of its WALs while the quorum does not respond. */
record LeaseWiring(ServerConfig config, NodeRuntime runtime, MetadataWiring metadata) {
    LeaseHealth extend(Lease lease, Partitions partitions, WalWiring wal, OpenedParts opened) {
        long maxMs = config.kafka().getLong(FreshetKeys.BROKER_LEASE_EXTENSION_MAX_MS);
        Consumer<LeaseExtension.Wal> extendBy = checks -> opened.add(
                "lease extension", LeaseExtension.start(lease, checks, maxMs, runtime.clock(), metadata.heartbeats()));
        S3Wal replicated = config.wal().isReplicated() ? wal.expressWal() : null;
        if (replicated != null) {
            // Replicas can fail together with the quorum, while the object store still works.
            lease.allowPrefixReads(maxMs);
            extendBy.accept(replicated::checkFence);
        }
        S3Wal s3 = wal.s3Wal();
        if (s3 != null && config.wal().runs(WalKeys.S3)) {
            // A failover of the replicated WAL must not depend on a fence in an S3 WAL that was never used.
            extendBy.accept((atNs, atWallMs) -> replicated != null && s3.endLsn() == 0
                    ? CompletableFuture.completedFuture(false)
                    : s3.checkFence(atNs, atWallMs));
        }
        return new LeaseHealth(lease, partitions::open, QuorumWatch.electionTime(config));
    }
}
