// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.cache.IndexCache;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads committed segments of a single stream and replaces them with rewritten ones: the storage side of log compaction. Reads bypass the
 * block cache and go to the object store at the configured rate. Only one call may be in progress; its steps run on the executor and never
 * block. Fails with MISSING if a segment was replaced concurrently, CORRUPT, UNAVAILABLE after {@link #close()}, or an error from the store
 * or the quorum.
 */
public final class StreamRewriter implements AutoCloseable {
    private static final long INDEX_CACHE_BYTES = 8L << 20;
    private static final int INDEX_TAIL_HINT_BYTES = 64 << 10;
    private static final int SCAN_WINDOW_BYTES = 8 << 20;

    private final CompactionParts parts;
    private final IndexCache indexes;
    private final ObjectRewriter rewriter;
    private final long memoryBytes;

    public StreamRewriter(CompactionConfig config, CompactionParts parts) {
        this.parts = parts;
        this.indexes = parts.indexes(INDEX_CACHE_BYTES, INDEX_TAIL_HINT_BYTES);
        this.rewriter = new ObjectRewriter(config, parts, indexes);
        this.memoryBytes = config.memoryBytes();
    }

    /** Sees the batches of segments, block by block in offset order. */
    public interface Visitor {
        /** Whole batches between position and limit; false when no more are wanted. */
        boolean batches(ByteBuffer batches);

        /** All batches of {@code segment} have been seen. */
        default void ended(StreamSegment segment) {}
    }

    /** Shows {@code visitor} all batches of adjacent {@code segments}; completes when it has seen them or wants no more. */
    public CompletableFuture<Void> scan(List<StreamSegment> segments, Visitor visitor) {
        if (segments.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return scan(
                rewriter.read(
                        new Rewrite(List.of(new SegmentGroup(segments))), Math.min(SCAN_WINDOW_BYTES, memoryBytes / 4)),
                visitor);
    }

    private CompletableFuture<Void> scan(InputBlocks inputs, Visitor visitor) {
        rewriter.requireOpen();
        return inputs.advance()
                .thenComposeAsync(
                        nothing -> visit(inputs, visitor)
                                ? scan(inputs, visitor)
                                : CompletableFuture.completedFuture(null),
                        parts.executor());
    }

    /** Visits the blocks that are loaded, and returns whether more are needed. */
    private static boolean visit(InputBlocks inputs, Visitor visitor) {
        boolean[] wantsMore = {true};
        while (wantsMore[0] && !inputs.isFinished()) {
            if (!inputs.isReady()) {
                return true;
            }
            if (inputs.isSegmentFinished()) {
                visitor.ended(inputs.segment());
                inputs.finishSegment();
            } else {
                inputs.takeBlock(batches -> wantsMore[0] = visitor.batches(batches));
            }
        }
        return false;
    }

    /** How many records {@code segments} hold, from the objects' indexes. */
    public CompletableFuture<Long> recordCount(List<StreamSegment> segments) {
        CompletableFuture<Long> sum = CompletableFuture.completedFuture(0L);
        for (StreamSegment segment : segments) {
            sum = sum.thenCompose(before -> indexes.open(segment.objectId(), segment.streamId())
                    .thenApply(index -> {
                        var trailer = index.requireSegment(segment.streamId(), segment.startOffset());
                        long records = before;
                        for (int i = trailer.firstBlock(); i < trailer.endBlock(); i++) {
                            records += index.blocks().get(i).recordCount();
                        }
                        return records;
                    }));
        }
        return sum;
    }

    /** The owner's state in the segment's trailer. */
    public CompletableFuture<SegmentCheckpoint> checkpoint(StreamSegment segment) {
        return indexes.open(segment.objectId(), segment.streamId())
                .thenApply(index -> index.requireSegment(segment.streamId(), segment.startOffset())
                        .checkpoint());
    }

    /**
     * Rewrites {@code segments}, which are consecutive in one stream, as one segment of a new object with the batches that
     * {@code transform} returns. Completes when the quorum has responded, with false if the segments changed concurrently and nothing was
     * replaced.
     */
    public CompletableFuture<Boolean> rewrite(List<StreamSegment> segments, BatchTransform transform) {
        return rewrite(new Rewrite(List.of(new SegmentGroup(segments))), transform);
    }

    /** The same for several streams. Completes with false if any of them was not replaced. */
    CompletableFuture<Boolean> rewrite(Rewrite rewrite, BatchTransform transform) {
        return rewriter.start(rewrite, transform, memoryBytes)
                .outcome()
                .thenApply(outcome -> outcome.rejectedStreams().isEmpty());
    }

    /** An operation in progress stops at its next step. */
    @Override
    public void close() {
        rewriter.close();
    }
}
