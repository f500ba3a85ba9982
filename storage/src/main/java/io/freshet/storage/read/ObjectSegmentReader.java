// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.CachedRange;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.CachedBlock;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads segments of objects through the shared index and block caches. Keeps nothing of its own but what
 * {@link ReadAhead} knows of sequential readers. Safe for use by many threads; no call blocks.
 */
public final class ObjectSegmentReader implements SegmentReader {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectSegmentReader.class);
    private static final int PREPARED_BLOCKS = 2;
    /** A read is expected to bring this much at most; if it brings more, the next reads pay for it. */
    private static final int PACED_BYTES = 1 << 20;

    private final IndexCache indexes;
    private final BlockCache blocks;
    private final ReadAhead readAhead;
    private final LongPredicate isInternal;
    private final int blockTargetBytes;
    private final @Nullable CatchUpThrottle pace;
    private final Clock clock;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1));
    private LongConsumer unreadable = objectId -> {};

    /** Reads as fast as it can; see the other constructor. */
    public ObjectSegmentReader(IndexCache indexes, BlockCache ownedBlocks, Clock clock, long maxReadAheadBytes) {
        this(indexes, ownedBlocks, clock, maxReadAheadBytes, null, streamId -> false, 0);
    }

    /**
     * @param ownedBlocks closed with this reader
     * @param maxReadAheadBytes the maximum window of a sequential reader; 0 disables read-ahead
     * @param pace what holds reads up in favour of the tail; null if nothing does
     * @param isInternal selects the streams that are never throttled
     * @param uploadBlockBytes the target size of the blocks of uploads; compaction uses the default
     */
    public ObjectSegmentReader(
            IndexCache indexes,
            BlockCache ownedBlocks,
            Clock clock,
            long maxReadAheadBytes,
            @Nullable CatchUpThrottle pace,
            LongPredicate isInternal,
            int uploadBlockBytes) {
        this.blockTargetBytes = Math.max(uploadBlockBytes, ObjectFormat.DEFAULT_BLOCK_TARGET_BYTES);
        this.isInternal = isInternal;
        this.pace = pace;
        this.clock = clock;
        this.indexes = indexes;
        this.blocks = ownedBlocks;
        this.readAhead = new ReadAhead(ownedBlocks, indexes, clock, maxReadAheadBytes);
    }

    @Override
    public CompletableFuture<StreamRead> read(
            StreamSegment segment, long offset, int maxBytes, long endOffset, boolean minOneBatch) {
        return read(segment, List.of(), offset, maxBytes, endOffset, minOneBatch);
    }

    @Override
    public CompletableFuture<StreamRead> read(
            StreamSegment segment,
            List<StreamSegment> following,
            long offset,
            int maxBytes,
            long endOffset,
            boolean minOneBatch) {
        if (offset < segment.startOffset() || offset >= segment.endOffset()) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID, "Offset " + offset + " is not in " + segment + "; look up the segment again"));
        }
        long limit = Math.min(endOffset, segment.endOffset());
        if (offset >= limit || (maxBytes <= 0 && !minOneBatch)) {
            return CompletableFuture.completedFuture(StreamRead.EMPTY);
        }
        ReadRequest request = new ReadRequest(
                segment.streamId(),
                offset,
                maxBytes,
                limit,
                minOneBatch,
                following,
                readAhead.goal(segment.streamId(), offset, endOffset),
                blockTargetBytes);
        CatchUpThrottle pace = this.pace;
        if (pace == null
                || (pace.isDelaying()
                        && (offset < request.goal().dueOffset() || isInternal.test(segment.streamId())))) {
            return read(segment, request);
        }
        int room = Math.min(maxBytes, PACED_BYTES);
        CompletableFuture<Void> admitted = pace.admit(room);
        CompletableFuture<StreamRead> read =
                admitted.isDone() ? read(segment, request) : admitted.thenCompose(turn -> read(segment, request));
        return read.whenComplete((got, error) -> pace.taken(room, got == null ? 0 : got.sizeBytes()));
    }

    /** Sets the receiver of objects that are missing or corrupt. Call it before the first read. */
    public void onUnreadable(LongConsumer receiver) {
        unreadable = receiver;
    }

    private <T> CompletableFuture<T> withIndex(
            StreamSegment segment, Function<ObjectIndex, CompletableFuture<T>> read) {
        return indexes.open(segment.objectId(), segment.streamId())
                .thenCompose(read)
                .whenComplete((result, error) -> {
                    if (error != null) {
                        report(segment.objectId(), FreshetException.of(error));
                    }
                });
    }

    private void report(long objectId, FreshetException failure) {
        if (failure.kind().isDamage()) {
            unreadable.accept(objectId);
        } else if ((failure.kind() == ErrorKind.DENIED || failure.kind() == ErrorKind.UNAVAILABLE)
                && warnings.tryAcquire(clock.nanoTime())) {
            LOG.warn("Failed to read object {}: {}", objectId, failure.getMessage());
        }
    }

    private CompletableFuture<StreamRead> read(StreamSegment segment, ReadRequest request) {
        return withIndex(segment, index -> {
            SegmentTrailer trailer = index.requireSegment(segment.streamId(), segment.startOffset());
            return new SegmentRead(blocks, readAhead, index, trailer, request).start();
        });
    }

    @Override
    public StreamRead readCached(
            StreamSegment segment, List<StreamSegment> following, long offset, int maxBytes, long endOffset) {
        ObjectIndex index = indexes.known(segment.objectId(), segment.streamId());
        CatchUpGoal goal = readAhead.goal(segment.streamId(), offset, endOffset);
        boolean isDelaying = pace != null && pace.isDelaying();
        if (index == null || (isDelaying && offset >= goal.dueOffset())) {
            return StreamRead.EMPTY;
        }
        long limit = Math.min(endOffset, segment.endOffset());
        ReadRequest request =
                new ReadRequest(segment.streamId(), offset, maxBytes, limit, false, following, goal, blockTargetBytes);
        StreamRead read = index.segment(segment.streamId(), segment.startOffset())
                .map(trailer -> new SegmentRead(blocks, readAhead, index, trailer, request).takeCached())
                .orElse(StreamRead.EMPTY);
        if (pace != null && !isDelaying) {
            pace.charge(read.sizeBytes());
        }
        return read;
    }

    @Override
    public boolean expectRead(long streamId, long offset) {
        return readAhead.expect(streamId, offset);
    }

    @Override
    public CompletableFuture<Optional<Long>> batchAtOrAfterTimestamp(
            StreamSegment segment, long fromOffset, long timestampMs) {
        return withIndex(segment, index -> {
            SegmentTrailer trailer = index.requireSegment(segment.streamId(), segment.startOffset());
            int block = index.blockAt(trailer, fromOffset);
            return firstBatch(index, trailer, block, fromOffset, timestampMs);
        });
    }

    private CompletableFuture<Optional<Long>> firstBatch(
            ObjectIndex index, SegmentTrailer segment, int fromBlock, long fromOffset, long timestampMs) {
        for (int block = fromBlock; block < segment.endBlock(); block++) {
            if (index.blocks().get(block).maxTimestampMs() >= timestampMs) {
                int found = block;
                return blocks.acquire(index, block, block + 1).thenCompose(bytes -> {
                    Optional<Long> offset = firstBatch(bytes, fromOffset, timestampMs);
                    return offset.isPresent()
                            ? CompletableFuture.completedFuture(offset)
                            : firstBatch(index, segment, found + 1, fromOffset, timestampMs);
                });
            }
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static Optional<Long> firstBatch(CachedBlock ownedBlock, long fromOffset, long timestampMs) {
        try {
            ByteBuffer view = ownedBlock.view();
            int at = ObjectFormat.BLOCK_HEADER_BYTES;
            while (at < view.limit()) {
                int batchBytes = BatchHeader.sizeBytes(view, at);
                if (BatchHeader.endOffset(view, at) > fromOffset
                        && BatchHeader.maxTimestampMs(view, at) >= timestampMs) {
                    return Optional.of(BatchHeader.baseOffset(view, at));
                }
                at += batchBytes;
            }
            return Optional.empty();
        } finally {
            ownedBlock.release();
        }
    }

    @Override
    public CompletableFuture<SegmentCheckpoint> checkpoint(StreamSegment segment) {
        return withIndex(
                segment,
                index -> CompletableFuture.completedFuture(
                        index.requireSegment(segment.streamId(), segment.startOffset())
                                .checkpoint()));
    }

    @Override
    public void prepare(StreamSegment segment) {
        indexes.open(segment.objectId(), segment.streamId()).thenAccept(index -> {
            Optional<SegmentTrailer> trailer = index.segment(segment.streamId(), segment.startOffset());
            trailer.ifPresent(held -> {
                int first = index.blockAt(held, segment.startOffset());
                blocks.prefetch(index, first, Math.min(held.endBlock(), first + PREPARED_BLOCKS));
            });
        });
    }

    /** {@inheritDoc} The index of an object is at hand when its blocks are, save for rare cases that are left out. */
    @Override
    public List<CachedRange> cached(StreamSegment segment) {
        List<CachedRange> ranges = new ArrayList<>();
        ObjectIndex index = indexes.known(segment.objectId(), segment.streamId());
        if (index == null) {
            return ranges;
        }
        index.segment(segment.streamId(), segment.startOffset()).ifPresent(held -> {
            for (int block = held.firstBlock(); block < held.endBlock(); block++) {
                boolean isInMemory = blocks.isInMemory(index, block);
                if (isInMemory || blocks.isOnDisk(index, block)) {
                    BlockEntry entry = index.blocks().get(block);
                    CachedRange.add(
                            ranges,
                            new CachedRange(entry.baseOffset(), entry.endOffset(), !isInMemory, entry.dataBytes()));
                }
            }
        });
        return ranges;
    }

    @Override
    public void close() {
        blocks.close();
    }
}
