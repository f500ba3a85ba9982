// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.StreamLog;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Empty batches that cover the offsets missing from a copied log, because recovery treats a gap in the WAL as lost records. Some clients
 * hang on such batches, so reads omit them. A filler has no records, no producer ID and the base sequence -2, which distinguishes it from
 * the empty batches that log compaction leaves. This is part of the stored format.
 */
public final class FillerBatches {
    private static final int SEQUENCE = -2;
    private static final int PRODUCER_ID_POSITION = 43;
    private static final int SEQUENCE_POSITION = 53;
    private static final long MAX_FILLER_OFFSETS = Integer.MAX_VALUE;
    private static final long MAX_GAP_OFFSETS = 1L << 42;

    private FillerBatches() {}

    /** The size of the fillers for {@code [from, to)}. INVALID if the gap is too large. */
    public static int sizeBytes(long from, long to) {
        if (to - from > MAX_GAP_OFFSETS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The gap between offsets " + from + " and " + to + " exceeds the limit of " + MAX_GAP_OFFSETS
                            + " offsets");
        }
        return (int) ((to - from + MAX_FILLER_OFFSETS - 1) / MAX_FILLER_OFFSETS) * BatchHeader.HEADER_BYTES;
    }

    /** Writes the fillers for {@code [from, to)}, if there is such a gap. */
    public static void write(ByteBuffer out, long from, long to) {
        for (long base = from; base < to; base += MAX_FILLER_OFFSETS) {
            DefaultRecordBatch.writeEmptyHeader(
                    out,
                    RecordBatch.MAGIC_VALUE_V2,
                    RecordBatch.NO_PRODUCER_ID,
                    RecordBatch.NO_PRODUCER_EPOCH,
                    SEQUENCE,
                    base,
                    Math.min(to, base + MAX_FILLER_OFFSETS) - 1,
                    RecordBatch.NO_PARTITION_LEADER_EPOCH,
                    TimestampType.CREATE_TIME,
                    RecordBatch.NO_TIMESTAMP,
                    false,
                    false);
        }
    }

    static boolean isFiller(ByteBuffer batches, int position) {
        return BatchHeader.recordCount(batches, position) == 0
                && batches.getInt(position + SEQUENCE_POSITION) == SEQUENCE
                && batches.getLong(position + PRODUCER_ID_POSITION) == RecordBatch.NO_PRODUCER_ID;
    }

    /** The records in {@code batches}, which can be fewer than their offsets. */
    static long recordCount(ByteBuffer batches) {
        long count = 0;
        for (int at = batches.position(); at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            count += BatchHeader.recordCount(batches, at);
        }
        return count;
    }

    /** As {@link StreamLog#read}, without fillers. */
    static CompletableFuture<StreamRead> readWithout(
            StreamLog stream, long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        return stream.read(offset, maxBytes, maxOffset, minOneBatch).thenCompose(read -> {
            StreamRead kept = removeFrom(read);
            if (!kept.batches().isEmpty() || read.batches().isEmpty()) {
                return CompletableFuture.completedFuture(kept);
            }
            long end = read.endOffset();
            return readWithout(stream, end, maxBytes, maxOffset, minOneBatch)
                    .thenApply(next -> next.endOffset() < end ? StreamRead.nothingBefore(end) : next);
        });
    }

    /** The same range without its fillers, which may leave no batches. */
    public static StreamRead removeFrom(StreamRead ownedRead) {
        if (ownedRead.batches().stream().noneMatch(FillerBatches::containsAny)) {
            return ownedRead;
        }
        List<SharedBytes> kept = new ArrayList<>();
        ownedRead.batches().forEach(bytes -> addOthers(bytes, kept));
        ownedRead.release();
        if (kept.isEmpty()) {
            return StreamRead.nothingBefore(ownedRead.endOffset());
        }
        ByteBuffer first = kept.get(0).view();
        return new StreamRead(kept, BatchHeader.baseOffset(first, first.position()), ownedRead.endOffset());
    }

    private static boolean containsAny(SharedBytes bytes) {
        return containsAny(bytes.view());
    }

    static boolean containsAny(ByteBuffer view) {
        for (int at = view.position(); at < view.limit(); at += BatchHeader.sizeBytes(view, at)) {
            if (isFiller(view, at)) {
                return true;
            }
        }
        return false;
    }

    private static void addOthers(SharedBytes bytes, List<SharedBytes> kept) {
        ByteBuffer view = bytes.view().slice();
        int from = 0;
        for (int at = 0; at < view.limit(); at += BatchHeader.sizeBytes(view, at)) {
            if (isFiller(view, at)) {
                if (at > from) {
                    kept.add(bytes.retainedSlice(from, at - from));
                }
                from = at + BatchHeader.HEADER_BYTES;
            }
        }
        if (from < view.limit()) {
            kept.add(bytes.retainedSlice(from, view.limit() - from));
        }
    }
}
