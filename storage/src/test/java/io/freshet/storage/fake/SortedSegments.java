// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.fake;

import io.freshet.common.stream.StreamSegment;
import java.util.ArrayList;
import java.util.List;

/** A stream's segments by start offset. They are kept in an array, because compaction tests read whole manifests millions of times. */
final class SortedSegments {
    private final List<StreamSegment> segments = new ArrayList<>();

    /** Adds a segment, or replaces the one with the same start offset. */
    void put(StreamSegment segment) {
        int index = floor(segment.startOffset());
        if (index >= 0 && segments.get(index).startOffset() == segment.startOffset()) {
            segments.set(index, segment);
        } else {
            segments.add(index + 1, segment);
        }
    }

    boolean contains(StreamSegment segment) {
        int index = floor(segment.startOffset());
        return index >= 0 && segments.get(index).equals(segment);
    }

    /** Removes a segment that {@link #contains} finds. */
    void remove(StreamSegment segment) {
        segments.remove(floor(segment.startOffset()));
    }

    /** Removes and returns the segments that end at or before {@code offset}. */
    List<StreamSegment> removeBefore(long offset) {
        List<StreamSegment> head = segments.subList(0, firstEndingAfter(offset));
        List<StreamSegment> removed = List.copyOf(head);
        head.clear();
        return removed;
    }

    /** Copies at most {@code limit} segments that end after {@code offset}. */
    List<StreamSegment> from(long offset, int limit) {
        int first = firstEndingAfter(offset);
        return new ArrayList<>(segments.subList(first, first + Math.min(limit, segments.size() - first)));
    }

    private int firstEndingAfter(long offset) {
        int index = floor(offset);
        return index >= 0 && segments.get(index).endOffset() > offset ? index : index + 1;
    }

    /** The index of the last segment that starts at or before {@code offset}, or -1. */
    private int floor(long offset) {
        int low = 0;
        int high = segments.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).startOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }
}
