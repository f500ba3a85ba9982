// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.tail.StreamTail;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Requests the checkpoints of one ownership, and tracks which earlier segments their {@link StateBlock}s depend on. The <i>root</i>
 * of a checkpoint is the end offset of the newest checkpoint, up to itself, that contains the whole state. The first checkpoint of
 * an ownership is a root. Thread-safe; the owner's lock is taken inside this object's.
 */
final class StateChains implements SegmentCheckpoint.Source {
    private final SegmentCheckpoint.Source owner;
    private final StreamTail tail;
    private final StreamMetadata metadata;
    /** The root of the last committed segment, and the later ones. */
    private final TreeSet<Long> roots = new TreeSet<>();

    private final RecentAborts aborts;
    private long lastEndOffset = -1;
    private long dependentEndOffset;
    private long trimOffset;

    StateChains(SegmentCheckpoint.Source owner, StreamTail tail, StreamMetadata metadata, long openedRoot) {
        this.owner = owner;
        this.tail = tail;
        this.metadata = metadata;
        this.aborts = new RecentAborts(tail);
        roots.add(openedRoot);
    }

    RecentAborts aborts() {
        return aborts;
    }

    /** The root of a checkpoint that has its whole chain. */
    static long rootOf(SegmentCheckpoint checkpoint) {
        List<StateBlock> blocks = checkpoint.stateBlocks();
        return blocks.isEmpty() ? checkpoint.endOffset() : blocks.get(0).endOffset();
    }

    @Override
    public synchronized SegmentCheckpoint checkpoint() {
        long startOffset = tail.plannedEndOffset();
        // An upload can discard a checkpoint. Once it has planned one, no later segment is committed without it.
        roots.tailSet(Math.max(startOffset, roots.first()), false).clear();
        roots.headSet(committedRoot(), false).clear();
        boolean mayExtend = startOffset == lastEndOffset && roots.last() > Math.max(trimOffset, tail.startOffset());
        lastEndOffset = -1;
        SegmentCheckpoint checkpoint =
                metadata.allowsStateBlocks() ? owner.incrementalCheckpoint(mayExtend) : owner.checkpoint();
        if (checkpoint.endOffset() <= startOffset) {
            return checkpoint;
        }
        lastEndOffset = checkpoint.endOffset();
        aborts.add(checkpoint.abortedTransactions());
        if (checkpoint.stateBlocks().isEmpty()
                || checkpoint.stateBlocks().get(0).baseOffset() == 0) {
            roots.add(lastEndOffset);
        } else {
            dependentEndOffset = lastEndOffset;
        }
        return checkpoint;
    }

    @Override
    public long stableOffset(SegmentCheckpoint checkpoint) {
        return owner.stableOffset(checkpoint);
    }

    /** The root of the last committed segment. Roots never decrease, so a trim below it affects no later segment either. */
    synchronized long committedRoot() {
        return Objects.requireNonNullElse(roots.floor(tail.committedEndOffset()), roots.first());
    }

    /** From now on, no new checkpoint depends on a segment that ends at or below {@code offset}. */
    synchronized void prepareTrim(long offset) {
        trimOffset = Math.max(trimOffset, offset);
    }

    /** Whether a checkpoint that is not committed yet may depend on a segment that ends at or below {@code offset}. */
    synchronized boolean hasUncommittedDependent(long offset) {
        return dependentEndOffset > tail.committedEndOffset() && committedRoot() <= offset;
    }
}
