// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;

/** The owner's response to a {@link LocateRequest}. */
sealed interface LocateResponse {
    int FOUND = 0;
    int OUT_OF_RANGE = 1;
    int DIVERGED = 2;

    /**
     * The offset is valid.
     *
     * @param extents start at the requested offset
     * @param aborted all that overlap the range from the requested offset to {@code stableEndOffset}
     */
    record Found(long rewriteCount, List<Extent> extents, long stableEndOffset, List<AbortedTransaction> aborted)
            implements LocateResponse {}

    /** The offset is below the log start offset or above the log end offset. */
    record OutOfRange(long logStartOffset) implements LocateResponse {}

    /** The consumer's last fetched epoch ends before the offset. */
    record Diverged(EpochEnd end) implements LocateResponse {}

    default ByteBuffer encode() {
        WireWriter out = new WireWriter();
        if (this instanceof Found found) {
            out.writeUnsigned(FOUND).writeUnsigned(found.rewriteCount());
            new MessageFields().writeExtents(out, found.extents());
            out.writeUnsigned(found.stableEndOffset());
            MessageFields.writeAborted(out, found.aborted(), found.stableEndOffset());
        } else if (this instanceof OutOfRange range) {
            out.writeUnsigned(OUT_OF_RANGE).writeUnsigned(range.logStartOffset());
        } else {
            EpochEnd end = ((Diverged) this).end();
            out.writeUnsigned(DIVERGED).writeUnsigned(end.leaderEpoch()).writeUnsigned(end.endOffset());
        }
        return out.written();
    }

    static LocateResponse decode(ByteBuffer message) {
        WireReader in = MessageFields.reader(message);
        int kind = in.readUnsignedInt();
        if (kind != FOUND) {
            return kind == DIVERGED
                    ? new Diverged(new EpochEnd(in.readUnsignedInt(), in.readUnsigned()))
                    : new OutOfRange(in.readUnsigned());
        }
        long rewriteCount = in.readUnsigned();
        List<Extent> extents = new MessageFields().readExtents(in);
        long stableEndOffset = in.readUnsigned();
        return new Found(rewriteCount, extents, stableEndOffset, MessageFields.readAborted(in, stableEndOffset));
    }
}
