// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.fetch.FetchSource;
import io.freshet.broker.partition.FillerBatches;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.tail.BatchSlices;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A partition of another broker, as one fetch reads it. Used by one thread at a time. */
final class RemoteSource implements FetchSource {
    /** Longer than for a slot, because catch-up reads are throttled. */
    private static final int SEGMENT_TIMEOUT_MS = 15_000;

    private final RemotePartition partition;
    private final RemoteRecords records;
    private final ReaderContext context;
    private final boolean isReadCommitted;
    private final int lastFetchedEpoch;
    private final Counter counter;
    /** Collected with each read, because the extents may be evicted before the fetch responds. */
    private final Set<AbortedTransaction> aborted = new LinkedHashSet<>();

    private boolean isChecked;
    private @Nullable EpochEnd diverging;
    private boolean hasRecords;
    private boolean wasCold;
    private long rewriteCount;
    private volatile @Nullable Listener listener;

    RemoteSource(
            RemotePartition partition,
            ReaderContext context,
            boolean isReadCommitted,
            int lastFetchedEpoch,
            Counter counter) {
        this.partition = partition;
        this.records = partition.records;
        this.context = context;
        this.isReadCommitted = isReadCommitted;
        this.lastFetchedEpoch = lastFetchedEpoch;
        this.counter = counter;
    }

    @Override
    public long logStartOffset() {
        return partition.logStartOffset();
    }

    @Override
    public long highWatermark() {
        return partition.isIncomplete() ? -1 : partition.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return partition.isIncomplete() ? -1 : partition.lastStableOffset();
    }

    @Override
    public @Nullable EpochEnd divergingEpoch() {
        return diverging;
    }

    private long limit() {
        return isReadCommitted ? partition.lastStableOffset() : partition.highWatermark();
    }

    /** The reader's view may be stale, so only the owner decides that an offset is out of range or has diverged. */
    private boolean needsCheck(long offset) {
        isChecked |= offset <= partition.highWatermark() && partition.isWithinEpoch(offset, lastFetchedEpoch);
        return !isChecked || offset < logStartOffset();
    }

    @Override
    public boolean hasMore(long offset) {
        if (partition.failure() != null) {
            return true;
        }
        if (!partition.isReady()) {
            wasCold |= partition.ageMs() < MAX_COLD_WAIT_MS;
            return false;
        }
        if (needsCheck(offset)) {
            return true;
        }
        if (offset >= limit()) {
            return false;
        }
        synchronized (context.steps) {
            wasCold |= records.extents.at(offset, isReadCommitted) == null;
            return records.prepare(offset, isReadCommitted);
        }
    }

    @Override
    public boolean isLoading(long offset) {
        return !partition.isReady() || offset < limit();
    }

    @Override
    public boolean isCold(long offset) {
        return wasCold && !hasRecords && isLoading(offset);
    }

    @Override
    public CompletableFuture<StreamRead> read(long offset, int maxBytes, boolean minOneBatch) {
        return start(offset, maxBytes, minOneBatch).thenApply(read -> {
            StreamRead kept = FillerBatches.removeFrom(read);
            hasRecords |= !kept.batches().isEmpty();
            Listener waiting = listener;
            if (waiting != null && kept.endOffset() >= offset) {
                waiting.onChange(); // the next extent may be readable too
            }
            return kept;
        });
    }

    private CompletableFuture<StreamRead> start(long offset, int maxBytes, boolean minOneBatch) {
        KnownExtents.Known known;
        long endOffset;
        synchronized (context.steps) {
            FreshetException failure = partition.failure() == null ? records.takeFailure(offset) : partition.failure();
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (needsCheck(offset)) {
                return check(offset);
            }
            if (!hasRecords) {
                rewriteCount = records.rewriteCount();
                aborted.clear();
            } else if (rewriteCount != records.rewriteCount()) {
                // Log compaction may have removed the markers of the aborted transactions that this fetch already
                // holds.
                return CompletableFuture.completedFuture(StreamRead.EMPTY);
            }
            known = records.extents.at(offset, isReadCommitted);
            if (known == null || !(known.location instanceof Extent.Segment)) {
                return CompletableFuture.completedFuture(readMemory(offset, maxBytes, minOneBatch));
            }
            endOffset = Math.min(limit(), known.readableEndOffset(isReadCommitted));
        }
        return readSegment(known, offset, maxBytes, endOffset, minOneBatch);
    }

    private CompletableFuture<StreamRead> check(long offset) {
        int epoch = isChecked ? -1 : lastFetchedEpoch;
        CompletableFuture<LocateResponse> checked =
                partition.link.locate(partition, new LocateRequest.Query(offset, offset, false, epoch));
        return context.steps
                .within(ReaderContext.TIMEOUT_MS, "The request to the leader", checked, late -> {})
                .thenApply(response -> {
                    if (response instanceof LocateResponse.OutOfRange) {
                        throw new OffsetOutOfRangeException(
                                "Offset " + offset + " of " + partition.key.id() + " is out of range");
                    }
                    diverging = response instanceof LocateResponse.Diverged diverged ? diverged.end() : null;
                    if (diverging == null && epoch >= 0) {
                        partition.confirmWithinEpoch(offset, epoch);
                    }
                    isChecked = true;
                    return StreamRead.nothingBefore(offset);
                });
    }

    /** Reads across consecutive extents as long as they are in memory. */
    private StreamRead readMemory(long offset, int maxBytes, boolean minOneBatch) {
        List<SharedBytes> slices = new ArrayList<>();
        long limit = limit();
        long next = offset;
        int roomBytes = maxBytes;
        boolean isFull = false;
        while (next < limit && !isFull) {
            KnownExtents.Known known = records.extents.at(next, isReadCommitted);
            List<ByteBuffer> runs = known == null ? null : records.batchesOf(known);
            if (known == null || runs == null) {
                break;
            }
            long start = next;
            long end = Math.min(limit, known.readableEndOffset(isReadCommitted));
            for (int i = 0; i < runs.size() && !isFull; i++) {
                ByteBuffer run = runs.get(i);
                int from = BatchSlices.positionEndingAfter(run, next);
                int to = BatchSlices.endPosition(run, from, roomBytes, end, minOneBatch && slices.isEmpty());
                if (to > from) {
                    slices.add(SharedBytes.unpooled(run.slice(from, to - from)));
                    next = BatchSlices.lastEndOffset(run, from, to);
                    roomBytes -= to - from;
                }
                isFull = to < run.limit() && BatchHeader.baseOffset(run, to) < end;
            }
            next = isFull ? next : Math.max(next, end);
            collectAborted(known, start, next);
        }
        records.readAhead(next);
        if (slices.isEmpty()) {
            return isFull ? StreamRead.EMPTY : StreamRead.nothingBefore(next);
        }
        return new StreamRead(slices, BatchHeader.baseOffset(slices.get(0).view(), 0), next);
    }

    private void collectAborted(KnownExtents.Known known, long fromOffset, long toOffset) {
        if (isReadCommitted && toOffset > fromOffset) {
            known.collectAborted(fromOffset, toOffset, aborted);
        }
    }

    private CompletableFuture<StreamRead> readSegment(
            KnownExtents.Known known, long offset, int maxBytes, long endOffset, boolean minOneBatch) {
        StreamSegment segment = ((Extent.Segment) known.location).segment();
        CompletableFuture<StreamRead> started = context.parts
                .segments()
                .read(segment, Math.max(offset, segment.startOffset()), maxBytes, endOffset, minOneBatch);
        return context.steps
                .within(SEGMENT_TIMEOUT_MS, "The read of a segment", started, StreamRead::release)
                .handle((read, error) -> {
                    synchronized (context.steps) {
                        if (error != null) {
                            records.readFailed(known, offset, error);
                            return StreamRead.nothingBefore(offset);
                        }
                        if (read.batches().isEmpty()) {
                            // If even one batch was allowed, log compaction has left none below the end offset.
                            return minOneBatch || read.endOffset() > offset
                                    ? StreamRead.nothingBefore(endOffset)
                                    : read;
                        }
                        collectAborted(known, offset, read.endOffset());
                        prepareNext(known, read.endOffset());
                        return read;
                    }
                });
    }

    /** A consumer in the last quarter of a segment is likely to continue with the next one. */
    private void prepareNext(KnownExtents.Known known, long offset) {
        if (offset < known.endOffset - (known.endOffset - known.startOffset) / 4) {
            return;
        }
        KnownExtents.Known next = records.extents.at(known.endOffset, false);
        if (next != null && !next.isPrefetched && next.location instanceof Extent.Segment following) {
            next.isPrefetched = true;
            context.steps.unlocked(() -> context.parts.segments().prepare(following.segment()));
        }
    }

    @Override
    public CompletableFuture<Optional<List<AbortedTransaction>>> abortedTransactions(long fromOffset, long toOffset) {
        synchronized (context.steps) { // a read that the fetch has abandoned may still add to the set
            return CompletableFuture.completedFuture(Optional.of(aborted.stream()
                    .filter(transaction -> KnownExtents.overlaps(transaction, fromOffset, toOffset))
                    .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                    .toList()));
        }
    }

    @Override
    public void addListener(Listener added) {
        listener = added;
        synchronized (context.steps) {
            partition.addListener(added);
        }
    }

    @Override
    public void removeListener(Listener removed) {
        listener = null;
        synchronized (context.steps) {
            partition.removeListener(removed);
        }
    }

    @Override
    public void count(int bytes, int lateBytes, Errors error) {
        counter.count(bytes, lateBytes, error);
    }
}
