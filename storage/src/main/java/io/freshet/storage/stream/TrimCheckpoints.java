// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.StorageParts;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.storage.read.SegmentReader;
import io.freshet.storage.read.StateBlockReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the producer state and leader epochs of a stream, and preserves them across trims. Before a trim removes a segment that the
 * last checkpoint needs, the checkpoint and its state blocks are copied to an object without records. The metadata quorum does not
 * track these objects: the key follows from the stream's ID and end offset. Thread-safe.
 */
public final class TrimCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(TrimCheckpoints.class);
    /** The ID in the header and footer. No data object has it. */
    private static final long OBJECT_ID = 0;

    private static final int MAX_READ_ATTEMPTS = 3;

    private final ObjectStore store;
    private final StreamMetadata metadata;
    private final SegmentReader reader;
    private final StateBlockReader stateBlocks;
    private final int brokerId;

    public TrimCheckpoints(StorageParts parts) {
        this.store = parts.objectStore();
        this.metadata = parts.metadata();
        this.reader = parts.segmentReader();
        this.stateBlocks = new StateBlockReader(store, metadata::reportUnreadable);
        this.brokerId = parts.brokerId();
    }

    /** Returns the checkpoint at the committed end of a stream with its whole chain, from the segments or from the copy. */
    CompletableFuture<Optional<SegmentCheckpoint>> load(long streamId, long endOffset) {
        if (endOffset == 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return segmentEndingAt(streamId, endOffset)
                .map(segment -> readWithChain(segment).thenApply(Optional::of))
                .orElseGet(() -> intactCopy(streamId, endOffset));
    }

    private CompletableFuture<SegmentCheckpoint> readWithChain(StreamSegment last) {
        return reader.checkpoint(last)
                .thenCompose(checkpoint -> checkpoint.stateBlocks().isEmpty()
                        ? CompletableFuture.completedFuture(checkpoint)
                        : readChain(last, checkpoint.withStateBlocks(List.of()), checkpoint.endOffset()));
    }

    /** Adds the block that ends at {@code blockEndOffset}, and its predecessors, in front of the blocks of {@code partial}. */
    private CompletableFuture<SegmentCheckpoint> readChain(
            StreamSegment last, SegmentCheckpoint partial, long blockEndOffset) {
        if (blockEndOffset == 0) {
            return CompletableFuture.completedFuture(partial);
        }
        return retryIfCorrupt(
                        () -> ManifestRetry.whileMissing(() -> readBlock(last, blockEndOffset)), MAX_READ_ATTEMPTS)
                .exceptionally(error -> {
                    LOG.warn(
                            "Failed to read a state block of {}: {}",
                            metadata.nameOf(last.streamId()),
                            requireDamage(error).getMessage());
                    return List.of();
                })
                .thenCompose(found -> {
                    if (found.isEmpty()) {
                        return copyOr(last, partial, blockEndOffset);
                    }
                    List<StateBlock> blocks = new ArrayList<>(found);
                    blocks.addAll(partial.stateBlocks());
                    return readChain(
                            last, partial.withStateBlocks(blocks), found.get(0).baseOffset());
                });
    }

    /** The block that ends at {@code blockEndOffset}, with its predecessors in the segment if all are intact; empty if it was deleted. */
    private CompletableFuture<List<StateBlock.Loaded>> readBlock(StreamSegment last, long blockEndOffset) {
        // A rebuilt manifest can end the last segment before its checkpoint.
        return segmentAt(last.streamId(), Math.min(blockEndOffset, last.endOffset()) - 1)
                .map(segment -> reader.checkpoint(segment).thenCompose(checkpoint -> {
                    List<StateBlock> blocks = checkpoint.stateBlocks();
                    int count =
                            blocks.stream().map(StateBlock::endOffset).toList().indexOf(blockEndOffset) + 1;
                    return stateBlocks
                            .load(blocks.subList(0, count))
                            .exceptionallyCompose(error -> count > 1
                                    ? stateBlocks.load(blocks.subList(count - 1, count))
                                    : CompletableFuture.failedFuture(error));
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    /** Without a copy, the stream continues with the newer blocks, so that the loss of an older object does not stop it. */
    private CompletableFuture<SegmentCheckpoint> copyOr(
            StreamSegment last, SegmentCheckpoint partial, long lostEndOffset) {
        return intactCopy(last.streamId(), last.endOffset())
                .thenApply(copy -> copy.orElseGet(() -> {
                    LOG.warn(
                            "The producer state of {} below offset {} is lost; retries of producers that have not written since then are not recognized as duplicates",
                            metadata.nameOf(last.streamId()),
                            lostEndOffset);
                    return partial;
                }));
    }

    /**
     * Copies the checkpoint of the segment that ends at {@code endOffset}, if there is one. A lost or corrupt segment is skipped,
     * so that it can still be deleted.
     */
    CompletableFuture<Void> save(long streamId, long endOffset) {
        return retryIfCorrupt(
                        () -> ManifestRetry.whileMissing(() -> readTrailer(streamId, endOffset)), MAX_READ_ATTEMPTS)
                .exceptionally(error -> skip(streamId, requireDamage(error)))
                .thenCompose(checkpoint -> checkpoint
                        .map(found -> store.put(ObjectKeys.checkpointKey(streamId, endOffset), encode(streamId, found)))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** Deletes a copy after the stream's committed end has passed it. If that fails, the orphan sweep deletes it. */
    void discard(long streamId, long endOffset) {
        String key = ObjectKeys.checkpointKey(streamId, endOffset);
        store.delete(List.of(key)).whenComplete((outcome, error) -> {
            if (error != null) {
                LOG.debug("Failed to delete the obsolete checkpoint {}", key, error);
            }
        });
    }

    Optional<StreamSegment> segmentAt(long streamId, long offset) {
        return metadata.segments(streamId, offset, 1).stream()
                .filter(segment -> segment.startOffset() <= offset)
                .findFirst();
    }

    private Optional<StreamSegment> segmentEndingAt(long streamId, long endOffset) {
        return segmentAt(streamId, endOffset - 1).filter(segment -> segment.endOffset() == endOffset);
    }

    private CompletableFuture<Optional<SegmentCheckpoint>> readTrailer(long streamId, long endOffset) {
        try {
            return segmentEndingAt(streamId, endOffset)
                    .map(segment -> readWithChain(segment).thenApply(Optional::of))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        } catch (FreshetException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static FreshetException requireDamage(Throwable error) {
        FreshetException cause = FreshetException.of(error);
        if (cause.kind() != ErrorKind.CORRUPT && cause.kind() != ErrorKind.MISSING) {
            throw cause;
        }
        return cause;
    }

    private Optional<SegmentCheckpoint> skip(long streamId, FreshetException cause) {
        LOG.warn(
                "Deleting the last segment of {} without preserving its producer state: {}",
                metadata.nameOf(streamId),
                cause.getMessage());
        return Optional.empty();
    }

    private List<ByteBuffer> encode(long streamId, SegmentCheckpoint checkpoint) {
        long endOffset = checkpoint.endOffset();
        ObjectEncoder encoder = new ObjectEncoder(OBJECT_ID, brokerId, ObjectFormat.MIN_BLOCK_TARGET_BYTES);
        encoder.begin(streamId, endOffset - 1, endOffset);
        encoder.end(new SegmentCheckpoint(
                endOffset, checkpoint.epochStarts(), checkpoint.producerState(), List.of(), checkpoint.stateBlocks()));
        return encoder.finish().body();
    }

    /** As with Kafka's producer snapshots, a corrupt one does not keep its partition offline. */
    private CompletableFuture<Optional<SegmentCheckpoint>> intactCopy(long streamId, long endOffset) {
        return retryIfCorrupt(() -> readCopy(streamId, endOffset), MAX_READ_ATTEMPTS)
                .exceptionally(error -> {
                    LOG.warn(
                            "Opening {} without its earlier producer state: {}",
                            metadata.nameOf(streamId),
                            requireDamage(error).getMessage());
                    return Optional.empty();
                });
    }

    /** The result is empty if an earlier release trimmed the stream, or if its metadata was rebuilt. */
    private CompletableFuture<Optional<SegmentCheckpoint>> readCopy(long streamId, long endOffset) {
        String key = ObjectKeys.checkpointKey(streamId, endOffset);
        return store.stat(key).thenCompose(stat -> {
            if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(stat.get().sizeBytes()));
            return store.read(key, 0, bytes).thenApply(done -> Optional.of(decode(streamId, endOffset, bytes.flip())));
        });
    }

    private SegmentCheckpoint decode(long streamId, long endOffset, ByteBuffer bytes) {
        try {
            SegmentTrailer trailer = ObjectIndex.verify(OBJECT_ID, bytes).requireSegment(streamId, endOffset - 1);
            return trailer.checkpoint().withStateBlocks(ObjectIndex.stateBlocks(trailer, bytes));
        } catch (FreshetException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Checkpoint " + ObjectKeys.checkpointKey(streamId, endOffset) + " in " + store.describe()
                            + " is corrupt. It contains no records",
                    e);
        }
    }

    /** Bytes can also be damaged in transit. */
    private static <T> CompletableFuture<T> retryIfCorrupt(Supplier<CompletableFuture<T>> read, int attempts) {
        return read.get()
                .exceptionallyCompose(error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT && attempts > 1
                        ? retryIfCorrupt(read, attempts - 1)
                        : CompletableFuture.failedFuture(error));
    }
}
