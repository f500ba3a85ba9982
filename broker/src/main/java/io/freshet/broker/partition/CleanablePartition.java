// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.storage.SegmentCheckpoint;
import java.util.List;
import java.util.Map;
import org.apache.kafka.storage.internals.log.LastRecord;

/** A partition as key compaction sees it. Safe for use by many threads; nothing blocks on I/O. */
public interface CleanablePartition extends PartitionQueries {
    /** The log start offset, or the start of the deleted records that are kept. They are cleaned too, so that a restore yields a valid log. */
    default long storedStartOffset() {
        return logStartOffset();
    }

    /** End of what objects hold: nothing from here on can be cleaned. */
    long committedEndOffset();

    /** The first offset that the {@link WriteRules} or undo protect against log compaction. */
    long uncleanableFrom();

    /**
     * Below this offset, records superseded by a newer record of the same key that is also below it have been removed. Later uploads store
     * it in their trailers. After a restart it may be lower than the true value, but never higher.
     */
    long cleanedEndOffset();

    /** Everything up to {@code endOffset} has been cleaned and committed. Never moves down. */
    void cleaned(long endOffset);

    /** Committed segments that begin below {@code endOffset} hold other batches now. */
    void segmentsReplaced(long endOffset);

    /** For each producer that is remembered, what of it must stay in the log. */
    Map<Long, LastRecord> lastRecordsOfProducers();

    /** The {@link #cleanedEndOffset()} in a segment's trailer; 0 if absent. */
    static long cleanedEndOffset(SegmentCheckpoint checkpoint) {
        return ProducerSnapshots.cleanedEndOffset(checkpoint.producerState());
    }

    /** {@code checkpoint} with another {@link #cleanedEndOffset()} and with {@code kept} as its aborted transactions. */
    static SegmentCheckpoint checkpointWith(
            SegmentCheckpoint checkpoint, long cleanedEndOffset, List<SegmentCheckpoint.AbortedTransaction> kept) {
        return new SegmentCheckpoint(
                checkpoint.endOffset(),
                checkpoint.epochStarts(),
                ProducerSnapshots.withCleanedEndOffset(checkpoint.producerState(), cleanedEndOffset),
                kept,
                checkpoint.stateBlocks());
    }
}
