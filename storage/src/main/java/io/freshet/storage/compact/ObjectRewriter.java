// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.objectstore.ChunkSource;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.ObjectEncoder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an object from segments of others and has the quorum swap the segments. A failure leaves at most an orphaned object.
 * Rewrites may run concurrently; the steps of each follow one another.
 */
final class ObjectRewriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectRewriter.class);
    private static final int RANGE_IDS = 16;
    private static final int MAX_CHUNK_BYTES = 2 << 20;
    private static final int MAX_PART_BYTES = 32 << 20;
    private static final long COMMIT_PAUSE_MS = 1_000;
    private static final int MAX_COMMIT_TRIES = 20;

    /** What became of a rewrite: the new object, and the streams whose segments had changed meanwhile. */
    record Outcome(long objectId, long sizeBytes, Set<Long> rejectedStreams) {}

    /** A rewrite in progress. Its outcome completes when the quorum has responded. */
    record Attempt(InputBlocks inputs, CompletableFuture<Outcome> outcome) {}

    private final CompactionConfig config;
    private final CompactionParts parts;
    private final InputBlocks.Source source;
    private long nextId;
    private long endId;
    private volatile boolean closed;

    ObjectRewriter(CompactionConfig config, CompactionParts parts, IndexCache indexes) {
        this.config = config;
        this.parts = parts;
        ReadThrottle pace = new ReadThrottle(
                config.bytesPerSecond(),
                parts.clock(),
                parts.scheduler(),
                () -> parts.isPaused().getAsBoolean() && !closed);
        this.source = new InputBlocks.Source(
                parts.objectStore(), indexes, pace, parts.executor(), parts.metadata()::reportUnreadable);
    }

    ReadThrottle pace() {
        return source.pace();
    }

    /** A reader for inputs that are not rewritten. */
    InputBlocks read(Rewrite rewrite, long windowBytes) {
        return new InputBlocks(source, rewrite, windowBytes);
    }

    /** About half of {@code memoryBytes} is for the parts that the store holds and the chunk being encoded, the rest for two windows. */
    Attempt start(Rewrite rewrite, BatchTransform transform, long memoryBytes) {
        int partBytes = (int) Math.max(ChunkSource.MIN_PART_BYTES, Math.min(MAX_PART_BYTES, memoryBytes * 2 / 13));
        int chunkBytes = (int) Math.min(MAX_CHUNK_BYTES, memoryBytes / 8);
        long outputBytes = (long) ChunkSource.HELD_PARTS * partBytes + 3L * chunkBytes;
        InputBlocks inputs = read(rewrite, Math.max(memoryBytes / 8, (memoryBytes - outputBytes) / 2));
        CompletableFuture<Outcome> outcome = reserveId().thenCompose(objectId -> {
            long beganNanos = parts.clock().nanoTime();
            RewrittenChunks chunks = new RewrittenChunks(
                    rewrite,
                    transform,
                    new ObjectEncoder(objectId, parts.brokerId(), config.shape().blockTargetBytes())
                            .allowPages(parts.metadata().allowsPagedIndexes()),
                    inputs,
                    () -> requireGoingOn(beganNanos),
                    parts.executor(),
                    new RewrittenChunks.Sizes(chunkBytes, partBytes));
            return write(objectId, rewrite, chunks, beganNanos);
        });
        return new Attempt(inputs, outcome);
    }

    private CompletableFuture<Long> reserveId() {
        synchronized (this) {
            if (nextId < endId) {
                return CompletableFuture.completedFuture(nextId++);
            }
        }
        return parts.metadata().reserveObjectIds(RANGE_IDS).thenApply(this::takeFirst);
    }

    private synchronized long takeFirst(IdRange range) {
        nextId = range.first() + 1;
        endId = range.end();
        return range.first();
    }

    private CompletableFuture<Outcome> write(long objectId, Rewrite rewrite, RewrittenChunks chunks, long beganNanos) {
        return parts.objectStore()
                .putChunks(ObjectKeys.dataKey(objectId), chunks)
                .thenCompose(nothing -> {
                    chunks.check();
                    SegmentReplacement swap = new SegmentReplacement(
                            parts.brokerId(),
                            parts.brokerEpoch(),
                            List.of(new SegmentReplacement.NewObject(objectId, chunks.sizeBytes())),
                            rewrite.inputs(),
                            chunks.segments());
                    return commit(swap, beganNanos, MAX_COMMIT_TRIES);
                })
                .thenApply(rejected -> new Outcome(objectId, chunks.sizeBytes(), rejected));
    }

    private CompletableFuture<Set<Long>> commit(SegmentReplacement swap, long beganNanos, int triesLeft) {
        requireGoingOn(beganNanos);
        return parts.compaction()
                .replace(swap)
                .handle((rejected, error) -> {
                    if (error == null) {
                        return CompletableFuture.completedFuture(rejected);
                    }
                    FreshetException cause = FreshetException.of(error);
                    boolean isUnsettled = cause.kind().isRetriable() || cause.kind() == ErrorKind.INDETERMINATE;
                    if (!isUnsettled || triesLeft == 1) {
                        return CompletableFuture.<Set<Long>>failedFuture(cause);
                    }
                    LOG.info(
                            "Failed to commit object {} ({}: {}); retrying in {} ms",
                            swap.objects().get(0).objectId(),
                            cause.kind(),
                            cause.getMessage(),
                            COMMIT_PAUSE_MS);
                    return later().thenCompose(nothing -> commit(swap, beganNanos, triesLeft - 1));
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<Void> later() {
        CompletableFuture<Void> due = new CompletableFuture<>();
        parts.scheduler().schedule(COMMIT_PAUSE_MS, () -> due.complete(null));
        return due;
    }

    /** Fails with UNAVAILABLE when no more work may be done. */
    void requireOpen() {
        if (closed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Compaction stopped because the broker is shutting down");
        }
    }

    /** Rewrites in progress end at their next step. */
    @Override
    public void close() {
        closed = true;
    }

    /** Fails when nothing more may be written or committed: an object older than this could have been swept. */
    private void requireGoingOn(long beganNanos) {
        requireOpen();
        long ageMs = (parts.clock().nanoTime() - beganNanos) / 1_000_000;
        if (ageMs > parts.orphanGraceMs() / 2) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "A rewrite was abandoned after " + ageMs + " ms, more than half of the orphan grace period of "
                            + parts.orphanGraceMs() + " ms. Increase the read throughput limit or the grace period");
        }
    }
}
