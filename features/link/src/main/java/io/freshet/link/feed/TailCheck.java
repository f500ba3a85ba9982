// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Chooses the record that shows whether the source's log is the feed's work. A marker does not, because that of a foreign transaction
 * equals the feed's. So the check goes back from the end, one offset per round, to the last record that is no marker. Not thread-safe.
 */
final class TailCheck {
    private long endOffset = -1;
    private long offset = -1;

    /** Continues the last check if the end is the same. Returns whether a record from {@code startOffset} on is left to compare. */
    boolean begin(long startOffset, long sourceEndOffset) {
        if (sourceEndOffset != endOffset) {
            endOffset = sourceEndOffset;
            offset = sourceEndOffset - 1;
        }
        return offset >= startOffset;
    }

    long offset() {
        return offset;
    }

    /** Goes back by one offset if the source has a marker at {@link #offset}. */
    boolean skipMarker(List<RecordBatch> source) {
        boolean isMarker = source.stream().anyMatch(batch -> batch.baseOffset() == offset && batch.isControlBatch());
        if (isMarker) {
            offset--;
        }
        return isMarker;
    }

    void forget() {
        endOffset = -1;
    }
}
