// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.server.quorum.QuorumWals;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.compact.CompactionMetadata;
import io.freshet.wal.slot.WalRegistry;
import java.util.concurrent.CompletableFuture;

/**
 * The quorum as the storage of one process sees it.
 *
 * @param catalog all S3 WALs and their owners
 */
public record QuorumPorts(
        StreamMetadata metadata, WalRegistry wals, CompactionMetadata compaction, Leases leases, QuorumWals catalog) {
    /** As {@link io.freshet.metadata.ClusterController#leaseJob}. */
    public interface Leases {
        CompletableFuture<Boolean> lease(String job, int brokerId, long brokerEpoch, long durationMs);
    }
}
