// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The changes since the previous response of the session. */
record WatchResponse(SessionId session, List<Update> updates, List<Integer> closed) {
    /** Marks a value of an {@link Update} that has not changed. */
    static final long UNCHANGED = -1;

    private static final int HAS_STREAM = 1;
    private static final int HAS_LOG_START = 2;
    private static final int HAS_REWRITES = 4;
    private static final int HAS_SKIPPED = 8;
    private static final int HAS_UNSTABLE = 16;
    private static final int HAS_ABORTED = 32;
    private static final int ABORTED_UNKNOWN = 64;

    /** It has no payload, so release 0.3.0 ignores it. */
    private static final int IS_INCOMPLETE = 128;

    /**
     * The changes to one partition, whose offsets are 0 before the first update.
     *
     * @param extents start at the previous high watermark
     * @param skippedOffsets from the end of the extents to the new high watermark
     * @param unstableOffsets from the last stable offset to the high watermark
     * @param aborted those that overlap the range from the previous to the new last stable offset; null if they are unknown
     */
    record Update(
            int handle,
            long streamId,
            long logStartOffset,
            long rewriteCount,
            List<Extent> extents,
            long skippedOffsets,
            long unstableOffsets,
            @Nullable List<AbortedTransaction> aborted,
            boolean isIncomplete) {}

    ByteBuffer encode() {
        WireWriter out = session.write(new WireWriter());
        MessageFields fields = new MessageFields();
        return out.writeUnsignedList(updates, update -> write(out, fields, update))
                .writeUnsignedList(closed, handle -> out.writeUnsigned(handle))
                .written();
    }

    private static void write(WireWriter out, MessageFields fields, Update update) {
        List<AbortedTransaction> aborted = update.aborted();
        int flags = (update.streamId() == UNCHANGED ? 0 : HAS_STREAM)
                | (update.logStartOffset() == UNCHANGED ? 0 : HAS_LOG_START)
                | (update.rewriteCount() == UNCHANGED ? 0 : HAS_REWRITES)
                | (update.skippedOffsets() == 0 ? 0 : HAS_SKIPPED)
                | (update.unstableOffsets() == 0 ? 0 : HAS_UNSTABLE)
                | (update.isIncomplete() ? IS_INCOMPLETE : 0)
                | (aborted == null ? ABORTED_UNKNOWN : aborted.isEmpty() ? 0 : HAS_ABORTED);
        out.writeUnsigned(update.handle()).writeUnsigned(flags);
        write(out, flags & HAS_STREAM, update.streamId());
        write(out, flags & HAS_LOG_START, update.logStartOffset());
        write(out, flags & HAS_REWRITES, update.rewriteCount());
        fields.writeExtents(out, update.extents());
        write(out, flags & HAS_SKIPPED, update.skippedOffsets());
        write(out, flags & HAS_UNSTABLE, update.unstableOffsets());
        if (aborted != null && !aborted.isEmpty()) {
            MessageFields.writeAborted(out, aborted, 0);
        }
    }

    private static void write(WireWriter out, int flag, long value) {
        if (flag != 0) {
            out.writeUnsigned(value);
        }
    }

    static WatchResponse decode(ByteBuffer message) {
        WireReader in = MessageFields.reader(message);
        MessageFields fields = new MessageFields();
        return new WatchResponse(
                SessionId.read(in),
                in.readUnsignedList(() -> read(in, fields)),
                in.readUnsignedList(in::readUnsignedInt));
    }

    private static Update read(WireReader in, MessageFields fields) {
        int handle = in.readUnsignedInt();
        int flags = in.readUnsignedInt();
        return new Update(
                handle,
                (flags & HAS_STREAM) == 0 ? UNCHANGED : in.readUnsigned(),
                (flags & HAS_LOG_START) == 0 ? UNCHANGED : in.readUnsigned(),
                (flags & HAS_REWRITES) == 0 ? UNCHANGED : in.readUnsigned(),
                fields.readExtents(in),
                (flags & HAS_SKIPPED) == 0 ? 0 : in.readUnsigned(),
                (flags & HAS_UNSTABLE) == 0 ? 0 : in.readUnsigned(),
                (flags & ABORTED_UNKNOWN) != 0
                        ? null
                        : (flags & HAS_ABORTED) == 0 ? List.of() : MessageFields.readAborted(in, 0),
                (flags & IS_INCOMPLETE) != 0);
    }
}
