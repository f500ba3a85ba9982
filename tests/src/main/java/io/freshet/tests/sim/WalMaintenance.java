// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.StreamState;
import io.freshet.wal.s3.WalReclaim;
import io.freshet.wal.s3.WalSealer;
import java.util.OptionalLong;

/** What a broker does with S3 WALs that others wrote: ends those of the dead, and frees the sealed ones. */
public final class WalMaintenance implements AutoCloseable {
    private static final long RECLAIM_PERIOD_MS = 5_000;

    private final WalSealer sealer;
    private final WalReclaim reclaim;

    public WalMaintenance(ProcessStorage storage, int brokerId, long brokerEpoch) {
        QuorumPorts ports = storage.ports();
        this.sealer = new WalSealer(
                WalSealer.Config.of(brokerId),
                ports.catalog(),
                ports.catalog(),
                storage.walStores(),
                ports.wals(),
                storage.slotFormat(),
                storage.slotServices());
        this.reclaim = new WalReclaim(
                new WalReclaim.Config(RECLAIM_PERIOD_MS, World.FENCE_RETENTION_MS),
                new WalReclaim.Parts(
                        storage.walStores(),
                        storage.slotFormat(),
                        ports.catalog(),
                        ports.wals(),
                        streamId -> committedEnd(ports, streamId),
                        (job, durationMs) -> ports.leases().lease(job, brokerId, brokerEpoch, durationMs)),
                storage.slotServices());
    }

    private static OptionalLong committedEnd(QuorumPorts ports, long streamId) {
        return ports.metadata().stream(streamId)
                .map(StreamState::endOffset)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    /** Brokers have come or gone. */
    public void check() {
        sealer.check();
    }

    @Override
    public void close() {
        sealer.close();
        reclaim.close();
    }
}
