// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key after a change that is not committed yet. It is a complete row, a deletion, or a row that still needs values from
 * an earlier one.
 *
 * @param row null if the key is deleted, or if the whole row is the one at the source of {@code gap}
 * @param gap null if nothing is missing
 * @param sizeBytes the heap that it retains
 */
record RowVersion(
        Origin origin, @Nullable Record row, @Nullable Gap gap, long sizeBytes) {
    private static final long OVERHEAD_BYTES = 300;

    /**
     * @param columns the IDs of the top-level columns whose values are missing
     * @param source null if the earlier row is known not to exist
     * @param records the records that cannot be applied without the earlier row
     */
    record Gap(
            Set<Integer> columns,
            @Nullable Source source,
            @Nullable Waiting records) {}

    /**
     * Where an earlier row is.
     *
     * @param isMove whether it is the row as a key change has deleted it at {@code position}, and not the row in the table
     */
    record Source(List<Object> key, boolean isMove, long position) {
        static Source stored(List<Object> key) {
            return new Source(key, false, Origin.UNKNOWN);
        }
    }

    /** A list of records whose tail is shared with earlier versions. */
    record Waiting(
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
            @Nullable Waiting earlier) {}

    static RowVersion of(Origin origin, List<Object> key, @Nullable Record row, @Nullable Gap gap) {
        long recordBytes = gap == null || gap.records() == null
                ? 0
                : HeapSize.of(gap.records().record().key())
                        + HeapSize.of(gap.records().record().value());
        return new RowVersion(origin, row, gap, OVERHEAD_BYTES + HeapSize.of(key) + HeapSize.of(row) + recordBytes);
    }

    /** The row that the table has for {@code key}. */
    static RowVersion stored(Origin origin, List<Object> key) {
        return of(origin, key, null, new Gap(Set.of(), Source.stored(key), null));
    }

    boolean isDeleted() {
        return row == null && gap == null;
    }

    @Nullable
    Source source() {
        return gap == null ? null : gap.source();
    }

    RowVersion withSource(@Nullable Source source) {
        Gap known = Objects.requireNonNull(gap);
        return new RowVersion(origin, row, new Gap(known.columns(), source, known.records()), sizeBytes);
    }

    /** This version with the missing values that {@code earlier} has. What both lack comes from the source of {@code earlier}. */
    RowVersion after(RowVersion earlier, RowLayout layout) {
        if (earlier.row == null) {
            return withSource(earlier.source());
        }
        Gap own = Objects.requireNonNull(gap);
        Set<Integer> known = new HashSet<>(own.columns());
        Set<Integer> missing = new HashSet<>();
        if (earlier.gap != null) {
            own.columns().stream().filter(earlier.gap.columns()::contains).forEach(missing::add);
            known.removeAll(missing);
        }
        Record filled = RowValues.copying(layout, Objects.requireNonNull(row), earlier.row, known);
        long size = sizeBytes - HeapSize.of(row) + HeapSize.of(filled);
        if (earlier.gap == null || missing.isEmpty()) {
            return new RowVersion(origin, filled, null, size);
        }
        Waiting records = earlier.gap.records();
        for (Waiting one = own.records(); one != null; one = one.earlier()) {
            records = new Waiting(one.record(), records);
        }
        return new RowVersion(origin, filled, new Gap(missing, earlier.gap.source(), records), size);
    }

    /** The complete row, given the row at the source. */
    Record completedBy(Record earlier, RowLayout layout) {
        return row == null
                ? earlier
                : RowValues.copying(
                        layout, row, earlier, Objects.requireNonNull(gap).columns());
    }
}
