// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.time.OffsetDateTime;
import org.apache.iceberg.data.Record;

/**
 * Where a change comes from: its record, and its position in the log of the source database.
 *
 * @param timestampMs of the record; negative if unknown
 * @param position negative if unknown
 */
public record Origin(int partition, long offset, long timestampMs, long position) {
    /** The field of {@link RowLayout#KAFKA} for the position. It exists once a topic with several partitions has supplied one. */
    public static final String POSITION = "source_position";

    public static final long UNKNOWN = -1;

    /**
     * Positions start again when a database is restored or replaced, so they order only records that were produced within this time of
     * each other. It is far more than the clocks of producers and brokers differ.
     */
    private static final long POSITION_WINDOW_MS = 3_600_000;

    public static Origin of(Record row) {
        Record from = (Record) row.getField(RowLayout.KAFKA);
        return new Origin(
                (int) from.getField(RowLayout.PARTITION),
                (long) from.getField(RowLayout.OFFSET),
                from.getField(RowLayout.TIMESTAMP) instanceof OffsetDateTime time
                        ? time.toInstant().toEpochMilli()
                        : UNKNOWN,
                from.getField(POSITION) instanceof Long position ? position : UNKNOWN);
    }

    /** Stores the position in a row, if it has the column. */
    public static void stamp(Record row, long position) {
        Record from = (Record) row.getField(RowLayout.KAFKA);
        if (position >= 0 && from.struct().field(POSITION) != null) {
            from.setField(POSITION, position);
        }
    }

    /** Whether this change is known to precede {@code other}. Offsets order only the changes of one partition. */
    public boolean isBefore(Origin other) {
        if (partition == other.partition) {
            return offset < other.offset;
        }
        boolean hasTimes = timestampMs >= 0 && other.timestampMs >= 0;
        boolean isNear = !hasTimes || Math.abs(timestampMs - other.timestampMs) <= POSITION_WINDOW_MS;
        if (isNear && position >= 0 && other.position >= 0 && position != other.position) {
            return position < other.position;
        }
        return hasTimes && timestampMs < other.timestampMs;
    }

    /** Whether {@code other}, which was read earlier, is a later change from another partition. */
    public boolean isSupersededBy(Origin other) {
        return partition != other.partition && isBefore(other);
    }
}
