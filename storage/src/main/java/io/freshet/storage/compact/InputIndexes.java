// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Looks up the inputs of one rewrite in the indexes of their objects. It retains only the entries of these segments, and the producer
 * state only of the last segment of each group, so its memory does not depend on what else the objects contain.
 */
final class InputIndexes {
    private static final byte[] NO_STATE = {};

    /** What an object's index contains about one input. {@code firstBlock} is the number of {@code blocks[0]} in the object. */
    record Input(StreamSegment segment, int firstBlock, List<BlockEntry> blocks, SegmentCheckpoint checkpoint) {}

    private final IndexCache indexes;
    private final Executor executor;
    private final LongConsumer failed;
    private final List<StreamSegment> segments;
    private final BitSet endsGroup = new BitSet();
    private final Map<Long, List<Integer>> positionsByObject = new LinkedHashMap<>();
    private final Input[] found;
    private volatile long firstIndexBytes;

    /** @param failed is given the ID of an object that could not be opened */
    InputIndexes(Rewrite rewrite, IndexCache indexes, Executor executor, LongConsumer failed) {
        this.indexes = indexes;
        this.executor = executor;
        this.failed = failed;
        this.segments = rewrite.inputs();
        this.found = new Input[segments.size()];
        int position = 0;
        for (SegmentGroup group : rewrite.groups()) {
            for (StreamSegment segment : group.inputs()) {
                positionsByObject
                        .computeIfAbsent(segment.objectId(), id -> new ArrayList<>())
                        .add(position++);
            }
            endsGroup.set(position - 1);
        }
    }

    /** The inputs in the order of the rewrite. The size of the first index determines how many others are opened at once. */
    CompletableFuture<List<Input>> open(long memoryBytes) {
        List<Long> objectIds = List.copyOf(positionsByObject.keySet());
        return open(objectIds.get(0).longValue(), true)
                .thenCompose(nothing -> {
                    long fitting = memoryBytes / Math.max(1, firstIndexBytes);
                    int limit = (int) Math.max(1, Math.min(InParallel.MAX_REQUESTS, fitting));
                    return InParallel.forEach(
                            objectIds.subList(1, objectIds.size()), limit, executor, id -> open(id, false));
                })
                .thenApply(nothing -> Arrays.asList(found));
    }

    private CompletableFuture<Void> open(long objectId, boolean isFirst) {
        return findAll(Objects.requireNonNull(positionsByObject.get(objectId)), isFirst)
                .whenComplete((nothing, error) -> {
                    if (error != null) {
                        failed.accept(objectId);
                    }
                });
    }

    /** Opens the pages of one object one after another. Both they and {@code positions} are sorted by stream. */
    private CompletableFuture<Void> findAll(List<Integer> positions, boolean isFirst) {
        StreamSegment first = segments.get(positions.get(0));
        return indexes.open(first.objectId(), first.streamId()).thenCompose(index -> {
            if (isFirst) {
                firstIndexBytes = index.heapBytes();
            }
            for (int i = 0; i < positions.size(); i++) {
                StreamSegment next = segments.get(positions.get(i));
                if (i > 0 && index.segment(next.streamId(), next.startOffset()).isEmpty()) {
                    return findAll(positions.subList(i, positions.size()), false);
                }
                found[positions.get(i)] = find(index, positions.get(i));
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    private Input find(ObjectIndex index, int position) {
        StreamSegment segment = segments.get(position);
        SegmentTrailer trailer = index.requireSegment(segment.streamId(), segment.startOffset());
        if (!trailer.segment().equals(segment)) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Object " + segment.objectId() + " contains " + trailer.segment() + ", but the manifest lists "
                            + segment + "; compare the manifest and the object with fsck");
        }
        SegmentCheckpoint checkpoint = trailer.checkpoint();
        if (!endsGroup.get(position)) {
            checkpoint = new SegmentCheckpoint(
                    checkpoint.endOffset(),
                    checkpoint.epochStarts(),
                    NO_STATE,
                    checkpoint.abortedTransactions(),
                    checkpoint.stateBlocks());
        }
        List<BlockEntry> blocks = new ArrayList<>(index.blocks().subList(trailer.firstBlock(), trailer.endBlock()));
        return new Input(segment, trailer.firstBlock(), blocks, checkpoint);
    }
}
