// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.recovery;

import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.tail.RecoveredRecord;
import java.util.List;
import java.util.Optional;

/**
 * Determines which records after a stream's committed end were discarded by an unclean election, and how many of them WALs still hold. It
 * uses two facts, both of which last as long as any WAL:
 *
 * <ul>
 *   <li>Committed segments record where leader epochs started. As in Kafka, records of an older epoch after the start of a newer one are
 *       invalid.
 *   <li>Until the new leader has committed a segment, the era of the leader epoch ({@link LeaderEras}) shows that there was an election. It
 *       discarded what only the old leader could read: records in a broker's lanes, and records after a gap in sealed WALs.
 * </ul>
 *
 * Used by one thread.
 */
public final class DiscardedRecords {
    private final long committedEnd;
    private final int firstValidInLanes;
    private final int newestCommitted;
    private long firstOffset = Long.MAX_VALUE;
    private long count;

    private DiscardedRecords(StreamState state, int newestCommitted) {
        this.committedEnd = state.endOffset();
        this.firstValidInLanes = LeaderEras.firstValid(state.leaderEpoch());
        this.newestCommitted = newestCommitted;
    }

    /** By the stream's leader epoch alone. */
    static DiscardedRecords under(StreamState state) {
        return new DiscardedRecords(state, -1);
    }

    /** By the stream's leader epoch and the trailer of its last committed segment, empty if it has none. */
    public static DiscardedRecords under(StreamState state, Optional<SegmentCheckpoint> last) {
        return new DiscardedRecords(
                state,
                last.filter(checkpoint -> checkpoint.endOffset() == state.endOffset())
                        .map(checkpoint -> newest(checkpoint.epochStarts()))
                        .orElse(-1));
    }

    private static int newest(List<EpochStart> history) {
        return history.isEmpty() ? -1 : history.get(history.size() - 1).leaderEpoch();
    }

    /** The newest leader epoch that has committed a segment; −1 if none is known. */
    public int newestCommitted() {
        return newestCommitted;
    }

    /** Whether a record that ends after the committed end was discarded. */
    boolean contains(RecoveredRecord record) {
        boolean isInLane = record.lane() != RecoveredRecord.FOREIGN;
        return record.leaderEpoch() < newestCommitted || (isInLane && record.leaderEpoch() < firstValidInLanes);
    }

    /** Whether records of {@code leaderEpoch} count as discarded if they follow a gap. */
    boolean isBehindGap(int leaderEpoch) {
        return leaderEpoch < Math.max(newestCommitted, firstValidInLanes);
    }

    void add(RecoveredRecord record) {
        long from = Math.max(record.baseOffset(), committedEnd);
        firstOffset = Math.min(firstOffset, from);
        count += record.endOffset() - from;
    }

    /** How many records were found. */
    long count() {
        return count;
    }

    /** Offset of the first one. */
    long firstOffset() {
        return firstOffset;
    }
}
