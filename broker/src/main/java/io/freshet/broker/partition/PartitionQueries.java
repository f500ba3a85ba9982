// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/** What else can be asked of a partition that this broker leads. Safe for use by many threads; nothing blocks on I/O. */
public interface PartitionQueries extends PartitionLog {
    /**
     * Returns the largest known epoch at or below {@code leaderEpoch}, with the start offset of the next known epoch (the log end for the
     * latest). An epoch older than all known ones is returned unchanged, with the start offset of the oldest. Empty if the epoch is newer
     * than all known ones, or none is known.
     */
    Optional<EpochEnd> epochEndOffset(int leaderEpoch);

    /** The leader epoch in force at {@code offset} (log start to log end); empty when nothing is known of it. */
    OptionalInt epochAt(long offset);

    /**
     * The base offset of the first batch at or after the log start and below {@code endOffset} whose maximum timestamp is at least
     * {@code timestampMs}; empty if there is none.
     */
    CompletableFuture<Optional<Long>> batchAtOrAfterTimestamp(long timestampMs, long endOffset);

    /** The base offset of the first batch with the maximum timestamp below {@code endOffset}; empty if there is none. */
    CompletableFuture<Optional<Long>> batchWithMaxTimestamp(long endOffset);

    /** Moves the log start up to {@code newStartOffset}, at most the high watermark; durable when complete. Never moves it down. */
    CompletableFuture<Void> trim(long newStartOffset);

    /** @param isRequested whether a client deletes the records, which can then be restored for a while */
    default CompletableFuture<Void> trim(long newStartOffset, boolean isRequested) {
        return trim(newStartOffset);
    }

    /**
     * If retention was lowered recently, uploads the tail once all of its records are older than {@code beforeMs}.
     * A limit that is lowered to empty a topic may be raised again before the next regular upload.
     */
    default CompletableFuture<?> uploadExpired(long beforeMs) {
        return CompletableFuture.completedFuture(null);
    }

    /** Used while the partition has a {@link #sourceEnd}. */
    default SourceLookup sourceLookup() {
        return SourceLookup.NONE;
    }

    /** As {@link #trim}, for the offset in a client's DeleteRecords request. */
    default CompletableFuture<Void> deleteRecords(long requestedOffset) {
        long highWatermark = highWatermark();
        long offset = requestedOffset == DeleteRecordsRequest.HIGH_WATERMARK ? highWatermark : requestedOffset;
        if (offset < 0 || offset > highWatermark) {
            return CompletableFuture.failedFuture(new OffsetOutOfRangeException("Offset " + requestedOffset + " of "
                    + id().topicPartition() + " is outside the range 0.." + highWatermark));
        }
        return offset <= logStartOffset() ? CompletableFuture.completedFuture(null) : trim(offset, true);
    }

    /** Up to {@code limit} committed segments in offset order, from the one that contains {@code offset} (or the first after it) on. */
    List<StreamSegment> segments(long offset, int limit);

    /** The totals of the committed segments. */
    ManifestSummary manifestSummary();

    /** The first committed segment that ends after {@code offset} and has a timestamp of at least {@code timestampMs}. */
    Optional<StreamSegment> firstSegmentSince(long offset, long timestampMs);

    /** Bytes between log start and log end. */
    long sizeBytes();

    /** The bytes from the segment that contains the log start offset to the log end. Unlike {@link #sizeBytes}, it is never an estimate. */
    default long retainedBytes() {
        return sizeBytes();
    }

    /** An upper bound of what a read at {@code offset} returns. */
    default int maxReadBytes(long offset) {
        return Integer.MAX_VALUE;
    }

    /** A hint that a read at {@code offset} follows. Returns whether its records are being read ahead. */
    default boolean expectRead(long offset) {
        return false;
    }

    /** The batches at {@code offset} that the block cache can return immediately, if any. Never fails. */
    default StreamRead readCached(long offset, int maxBytes, long maxOffset) {
        return StreamRead.EMPTY;
    }

    /** The partition's producer state, in the format of a DescribeProducers response. */
    List<ProducerState> activeProducers();

    /** How many times log compaction has replaced segments since the partition was opened. */
    long rewriteCount();

    /**
     * Aborted transactions that overlap {@code [fromOffset, toOffset)}, by first offset. To filter records that were read earlier,
     * use {@code AbortedLookup}.
     */
    CompletableFuture<List<AbortedTransaction>> abortedTransactions(long fromOffset, long toOffset);

    /** What clients do to it, counted by those who serve them. */
    LoadCounters load();

    /** The end, exclusive, of what was written under {@code leaderEpoch}. */
    record EpochEnd(int leaderEpoch, long endOffset) {}
}
