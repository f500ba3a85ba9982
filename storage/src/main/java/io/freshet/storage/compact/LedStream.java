// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import java.util.function.BooleanSupplier;

/**
 * A stream that this broker leads, and whose segments it may merge.
 *
 * @param endOffset the end of its committed segments
 * @param maxSpanMs how much newer than its first input the records of a merged segment may be. Retention deletes whole segments, so
 *     this limits how much longer a merge retains a record
 * @param maxSegmentBytes the same limit for retention by size
 * @param isBeingCleaned asked before each merge, which would make the commit of a log compaction in progress fail
 */
public record LedStream(
        long streamId,
        long startOffset,
        long endOffset,
        long maxSpanMs,
        long maxSegmentBytes,
        BooleanSupplier isBeingCleaned) {
    /** A stream without log compaction. */
    public LedStream(long streamId, long startOffset, long endOffset, long maxSpanMs) {
        this(streamId, startOffset, endOffset, maxSpanMs, Long.MAX_VALUE, () -> false);
    }
}
