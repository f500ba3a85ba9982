// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** Offsets of a stream. The end is exclusive. */
public record OffsetRange(long streamId, long startOffset, long endOffset) {
    boolean contains(long offset) {
        return offset >= startOffset && offset < endOffset;
    }

    /** Sorts ranges of one stream, joins adjacent ones, and omits the offsets below {@code fromOffset}. */
    static List<OffsetRange> joined(List<OffsetRange> ranges, long fromOffset) {
        Deque<OffsetRange> joined = new ArrayDeque<>();
        ranges.stream()
                .filter(range -> range.endOffset > fromOffset)
                .sorted(Comparator.comparingLong(OffsetRange::startOffset))
                .forEach(range -> {
                    boolean continues = !joined.isEmpty() && joined.getLast().endOffset == range.startOffset;
                    long start = continues ? joined.removeLast().startOffset : Math.max(fromOffset, range.startOffset);
                    joined.add(new OffsetRange(range.streamId, start, range.endOffset));
                });
        return List.copyOf(joined);
    }
}
