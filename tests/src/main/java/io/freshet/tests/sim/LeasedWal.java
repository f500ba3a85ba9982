// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog;
import java.nio.ByteBuffer;
import java.util.Objects;

/** An express WAL whose acknowledgments go to the audit, and stop when the owner's lease has expired. */
final class LeasedWal extends ForwardingWal {
    private final World world;
    private final ExpressAudit audit;
    private final int brokerId;
    private final long walEpoch;
    private final long leaseLeftMs;

    /** @param leaseLeftMs how long the lease is still valid when the owner loses its registration */
    LeasedWal(World world, WriteAheadLog real, int brokerId, long walEpoch, long leaseLeftMs) {
        super(real);
        this.world = world;
        this.audit = Objects.requireNonNull(world.buckets()).audit();
        this.brokerId = brokerId;
        this.walEpoch = walEpoch;
        this.leaseLeftMs = leaseLeftMs;
    }

    @Override
    public void append(WalEntry entry) {
        super.append(new Leased(entry));
    }

    private final class Leased implements WalEntry {
        private final WalEntry entry;

        Leased(WalEntry entry) {
            this.entry = entry;
        }

        @Override
        public void onDurable(long lsn) {
            if (world.time.nowMs() - leaseLeftMs >= audit.orphanedAtMs(brokerId, walEpoch)) {
                world.counts.add("lease prevents an acknowledgment");
                entry.onFailed(new FreshetException(ErrorKind.FENCED, "The lease has expired"));
            } else {
                audit.acknowledged(brokerId, walEpoch, lsn);
                entry.onDurable(lsn);
            }
        }

        @Override
        public void onFailed(FreshetException cause) {
            entry.onFailed(cause);
        }

        @Override
        public long streamId() {
            return entry.streamId();
        }

        @Override
        public int leaderEpoch() {
            return entry.leaderEpoch();
        }

        @Override
        public long baseOffset() {
            return entry.baseOffset();
        }

        @Override
        public long endOffset() {
            return entry.endOffset();
        }

        @Override
        public ByteBuffer payload() {
            return entry.payload();
        }

        @Override
        public int payloadSizeBytes() {
            return entry.payloadSizeBytes();
        }

        @Override
        public void retainPayload() {
            entry.retainPayload();
        }

        @Override
        public void releasePayload() {
            entry.releasePayload();
        }
    }
}
