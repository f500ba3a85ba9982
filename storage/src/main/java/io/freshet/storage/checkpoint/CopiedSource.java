// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.tail.StreamTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the checkpoints of one ownership that are, or may become, the stream's committed end. An ownership uploads each end offset
 * once, so the tail's committed end shows which of them was committed. Thread-safe; one thread at a time requests checkpoints.
 */
final class CopiedSource implements SegmentCheckpoint.Source {
    private final SegmentCheckpoint.Source owner;
    private final StreamTail tail;
    private final CheckpointCopy.Writer writer;
    private final Consumer<CheckpointCopy> uploads;
    /** By end offset. They have an object ID once their upload has begun. */
    private final TreeMap<Long, CheckpointCopy> sealed = new TreeMap<>();

    private List<CheckpointCopy.Block> chain = List.of();
    private @Nullable CheckpointCopy committed;

    CopiedSource(
            SegmentCheckpoint.Source owner,
            StreamTail tail,
            CheckpointCopy.Writer writer,
            Optional<SegmentCheckpoint> opened,
            Consumer<CheckpointCopy> uploads) {
        this.owner = owner;
        this.tail = tail;
        this.writer = writer;
        this.uploads = uploads;
        opened.filter(checkpoint -> checkpoint.endOffset() == tail.committedEndOffset())
                .flatMap(checkpoint -> CheckpointCopy.of(tail.streamId(), writer, checkpoint, List.of()))
                .ifPresent(copy -> sealed.put(copy.endOffset(), copy));
    }

    StreamTail tail() {
        return tail;
    }

    @Override
    public SegmentCheckpoint checkpoint() {
        long plannedEndOffset = tail.plannedEndOffset();
        SegmentCheckpoint checkpoint = owner.checkpoint();
        synchronized (this) {
            Optional<CheckpointCopy> copy = CheckpointCopy.of(tail.streamId(), writer, checkpoint, chain);
            chain = copy.map(CheckpointCopy::chain).orElse(List.of());
            sealed.tailMap(plannedEndOffset, false).clear();
            sealed.headMap(tail.committedEndOffset()).clear();
            copy.filter(next -> next.endOffset() > plannedEndOffset)
                    .ifPresent(next -> sealed.put(next.endOffset(), next));
        }
        return checkpoint;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void uploading(SegmentCheckpoint checkpoint, long objectId) {
        CheckpointCopy copy;
        synchronized (this) {
            CheckpointCopy known = sealed.get(checkpoint.endOffset());
            if (known == null || known.producerState() != checkpoint.producerState()) {
                return;
            }
            copy = known.in(objectId);
            sealed.put(copy.endOffset(), copy);
        }
        uploads.accept(copy);
    }

    /** The checkpoint at the committed end, if that has changed since the previous call. */
    Optional<CheckpointCopy> newlyCommitted() {
        long endOffset = tail.committedEndOffset();
        // A later ownership moves the committed end only after it has replaced the source.
        if (!equals(tail.source())) {
            return Optional.empty();
        }
        synchronized (this) {
            Map.Entry<Long, CheckpointCopy> last = sealed.floorEntry(endOffset);
            if (last == null) {
                return Optional.empty();
            }
            committed = last.getKey() == endOffset ? last.getValue().in(CheckpointCopy.COMMITTED) : null;
            sealed.headMap(endOffset, true).clear();
            return Optional.ofNullable(committed);
        }
    }

    /** What a holder should have, in offset order. */
    synchronized List<CheckpointCopy> copies() {
        List<CheckpointCopy> copies = new ArrayList<>();
        if (committed != null) {
            copies.add(committed);
        }
        sealed.values().stream()
                .filter(copy -> copy.objectId() != CheckpointCopy.COMMITTED)
                .forEach(copies::add);
        return copies;
    }
}
