// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/** An express WAL whose acknowledgments go to an audit. */
final class AuditedWal extends ForwardingWal {
    private final LongPredicate acknowledges;

    /** @param acknowledges receives the slot of each durable entry, and returns false if the owner's lease has expired */
    AuditedWal(WriteAheadLog real, LongPredicate acknowledges) {
        super(real);
        this.acknowledges = acknowledges;
    }

    @Override
    public void append(WalEntry entry) {
        super.append(new Audited(entry));
    }

    private final class Audited implements WalEntry {
        private final WalEntry entry;

        Audited(WalEntry entry) {
            this.entry = entry;
        }

        @Override
        public void onDurable(long lsn) {
            if (!acknowledges.test(lsn)) {
                entry.onFailed(new FreshetException(ErrorKind.FENCED, "The lease has expired"));
            } else {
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
