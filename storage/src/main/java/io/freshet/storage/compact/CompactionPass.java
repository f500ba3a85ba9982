// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.compact.SmallSegments.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Empties a set of objects by merging their segments, stream by stream. Objects are sorted by stream, and so is a pass: it reads each
 * input once, from front to back. Used by one thread.
 */
final class CompactionPass {
    /** The controller applies a commit in one step, which this keeps short. */
    private static final int MAX_INPUTS_PER_OBJECT = 4096;

    /** Segments at the start of a run that become one. */
    record Merge(SmallSegments stream, Run run, SegmentGroup group) {}

    private final CompactionConfig.Shape shape;
    private final BiPredicate<SmallSegments, Run> includes;
    private final Set<Long> objectIds;
    private final boolean movesSingleSegments;
    private final Deque<SmallSegments> waiting;

    /** The jobs of this pass that have not ended. */
    int jobsInFlight;

    boolean hasCommitted;

    /**
     * @param movesSingleSegments whether a segment that cannot be merged is copied, so that its bundle can be deleted
     * @param streams in the order of their IDs
     */
    CompactionPass(
            CompactionConfig.Shape shape,
            BiPredicate<SmallSegments, Run> includes,
            Set<Long> objectIds,
            boolean movesSingleSegments,
            Collection<SmallSegments> streams) {
        this.shape = shape;
        this.includes = includes;
        this.objectIds = objectIds;
        this.movesSingleSegments = movesSingleSegments;
        this.waiting = new ArrayDeque<>(streams);
    }

    boolean isDone() {
        return waiting.isEmpty() && jobsInFlight == 0;
    }

    /** A stream may have more segments in the objects than one merge took. */
    void revisit(SmallSegments stream) {
        waiting.add(stream);
    }

    void retain(Predicate<SmallSegments> isLed) {
        waiting.removeIf(isLed.negate());
    }

    /** The segments of the next output object, sorted by stream; empty if no stream is ready. */
    List<Merge> next(Predicate<SmallSegments> isBusy, LongPredicate isQuarantined) {
        List<Merge> bundle = new ArrayList<>();
        long sizeBytes = 0;
        int inputs = 0;
        Iterator<SmallSegments> streams = waiting.iterator();
        while (streams.hasNext() && sizeBytes < shape.bundleBytes() && inputs < MAX_INPUTS_PER_OBJECT) {
            SmallSegments stream = streams.next();
            if (isBusy.test(stream)) {
                continue;
            }
            Merge merge = firstMerge(stream, isQuarantined);
            if (merge == null) {
                streams.remove();
            } else if (merge.group.sizeBytes() < shape.ownObjectBytes()) {
                streams.remove();
                bundle.add(merge);
                sizeBytes += merge.group.sizeBytes();
                inputs += merge.group.inputs().size();
            } else if (bundle.isEmpty()) {
                streams.remove();
                return List.of(merge);
            }
        }
        bundle.sort(Comparator.comparingLong(merge -> merge.group.streamId()));
        return bundle;
    }

    private @Nullable Merge firstMerge(SmallSegments stream, LongPredicate isQuarantined) {
        for (Run run : stream.runs()) {
            List<StreamSegment> selected = includes.test(stream, run) ? selected(stream, run) : List.of();
            while (!selected.isEmpty()) {
                SegmentGroup group = firstGroup(selected, stream.stream(), isQuarantined);
                StreamSegment first = selected.get(0);
                boolean isWorthCopying = group.inputs().size() > 1
                        || (movesSingleSegments
                                && first.sizeBytes() < shape.ownObjectBytes()
                                && objectIds.contains(first.objectId()));
                if (isWorthCopying && !isQuarantined.test(first.objectId())) {
                    return new Merge(stream, run, group);
                }
                stream.promote(run, group);
                selected = selected.subList(1, selected.size());
            }
        }
        return null;
    }

    /** The segments up to the last one that is in an object of this pass, or all that a closed run has. */
    private List<StreamSegment> selected(SmallSegments stream, Run run) {
        List<StreamSegment> head = stream.head(run);
        if (run.level > 0 && stream.isClosed(run) && head.size() > 1) {
            return head;
        }
        int end = head.size();
        while (end > 0 && !objectIds.contains(head.get(end - 1).objectId())) {
            end--;
        }
        return head.subList(0, end);
    }

    private SegmentGroup firstGroup(List<StreamSegment> segments, LedStream stream, LongPredicate isQuarantined) {
        StreamSegment first = segments.get(0);
        long maxBytes = Math.min(shape.maxSegmentBytes(), stream.maxSegmentBytes());
        long sizeBytes = first.sizeBytes();
        long maxTimestampMs = first.maxTimestampMs();
        int end = 1;
        while (end < segments.size() && !isQuarantined.test(first.objectId())) {
            StreamSegment next = segments.get(end);
            sizeBytes += next.sizeBytes();
            boolean isTooNew = SegmentGroup.delaysExpiry(maxTimestampMs, next, stream.maxSpanMs());
            maxTimestampMs = Math.max(maxTimestampMs, next.maxTimestampMs());
            if (sizeBytes > maxBytes || isTooNew || isQuarantined.test(next.objectId())) {
                break;
            }
            end++;
        }
        return new SegmentGroup(segments.subList(0, end));
    }
}
