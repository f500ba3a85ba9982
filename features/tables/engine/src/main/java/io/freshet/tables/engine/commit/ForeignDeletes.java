// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import com.fasterxml.jackson.core.type.TypeReference;
import io.freshet.tables.engine.store.StoredJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * The commits of other engines that may have deleted rows, and are not among the {@link Erasures} yet. Each commit of Freshet saves them in a
 * table property, without reading files, so that they are known after their snapshots have expired.
 *
 * @param first the sequence number of the first one, 0 if it is unknown, and {@code last}, that of the last one
 * @param maxRows an upper bound of the rows that they have deleted
 * @param hasWrites whether one of them has evidently changed or added rows
 * @param seen the {@link ForeignChange} that was saved with them. Releases up to 0.5.0 save only that
 */
public record ForeignDeletes(long first, long last, long maxRows, boolean hasWrites, String seen) {
    static final StoredJson<ForeignDeletes> PROPERTY =
            new StoredJson<>("freshet.foreign-deletes", new TypeReference<>() {});

    private static final long UNBOUNDED = Long.MAX_VALUE / 2;

    public static Optional<ForeignDeletes> of(Table table) {
        List<Snapshot> ancestors = Ancestors.of(table);
        Erasures recorded = Erasures.of(table);
        ForeignDeletes stored = PROPERTY.of(table).orElse(new ForeignDeletes(0, 0, 0, false, ""));
        long known = Math.max(stored.last, recorded.sequenceNumber());
        ForeignDeletes found = stored.last > recorded.sequenceNumber() ? stored : null;
        if (!stored.seen.equals(table.properties().getOrDefault(ForeignChange.PROPERTY, ""))
                || recorded.isRolledBack(ancestors)) {
            found = unknown(Math.max(stored.last, recorded.sequenceNumber() + 1));
        }
        for (Snapshot snapshot : ancestors.reversed()) {
            if (snapshot.sequenceNumber() > known && hidesCommits(table, snapshot)) {
                found = unknown(snapshot.sequenceNumber());
            } else if (snapshot.sequenceNumber() > known && ForeignChange.isOne(snapshot)) {
                found = plus(found, snapshot);
            }
        }
        return Optional.ofNullable(found);
    }

    private static ForeignDeletes unknown(long last) {
        return new ForeignDeletes(0, last, UNBOUNDED, false, "");
    }

    /** A catalog without history does not show the delete that precedes another engine's compaction. */
    private static boolean hidesCommits(Table table, Snapshot snapshot) {
        return DataOperations.REPLACE.equals(snapshot.operation())
                && !StreamHead.isIn(snapshot)
                && !TableTraits.of(table).hasHistory()
                && SavedHead.of(table)
                        .filter(saved -> saved.sequenceNumber() + 1 < snapshot.sequenceNumber())
                        .isPresent();
    }

    private static @Nullable ForeignDeletes plus(@Nullable ForeignDeletes before, Snapshot snapshot) {
        long number = snapshot.sequenceNumber();
        long rows = maxRows(snapshot);
        boolean writes = rows == 0
                || (count(snapshot, SnapshotSummary.ADDED_RECORDS_PROP) > 0
                        && count(snapshot, SnapshotSummary.DELETED_FILES_PROP) == 0);
        if (before == null) {
            boolean isAppend = DataOperations.APPEND.equals(snapshot.operation());
            return isAppend ? null : new ForeignDeletes(number, number, rows, writes, "");
        }
        return new ForeignDeletes(
                before.first, number, Math.min(UNBOUNDED, before.maxRows + rows), before.hasWrites || writes, "");
    }

    /** An upper bound of the rows that a commit of another engine has deleted; 0 for other commits. */
    public static long maxRows(Snapshot snapshot) {
        if (!ForeignChange.isOne(snapshot)) {
            return 0;
        }
        long inFiles = count(snapshot, SnapshotSummary.DELETED_RECORDS_PROP);
        long byPosition = count(snapshot, SnapshotSummary.ADDED_POS_DELETES_PROP);
        boolean isUncounted = count(snapshot, SnapshotSummary.ADDED_EQ_DELETES_PROP) > 0
                || (inFiles == 0 && count(snapshot, SnapshotSummary.DELETED_FILES_PROP) > 0)
                || (byPosition == 0 && count(snapshot, SnapshotSummary.ADDED_DELETE_FILES_PROP) > 0);
        return isUncounted
                ? UNBOUNDED
                : Math.max(0, inFiles + byPosition - count(snapshot, SnapshotSummary.ADDED_RECORDS_PROP));
    }

    private static long count(Snapshot snapshot, String name) {
        return PropertyUtil.propertyAsLong(snapshot.summary(), name, 0);
    }

    /**
     * The snapshots of other engines from the first one on, the oldest first. Empty if the table no longer has them all with their parents, or if
     * a repair has changed its rows since.
     */
    public Optional<List<Snapshot>> snapshots(Table table) {
        List<Snapshot> found = new ArrayList<>();
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (snapshot.sequenceNumber() < first) {
                return Optional.of(found.reversed());
            } else if (ForeignChange.isOne(snapshot)) {
                found.add(snapshot);
            } else if (snapshot.summary() != null && snapshot.summary().containsKey(Correction.CORRECTED)) {
                break;
            }
        }
        return Optional.empty();
    }

    /** The value of the property that is saved with the {@link ForeignChange} {@code change}; empty if the table needs none. */
    static Optional<String> toSave(Table table, String change) {
        ForeignDeletes now = of(table).orElse(new ForeignDeletes(0, 0, 0, false, ""));
        return change.isEmpty() && now.last == 0
                ? Optional.empty()
                : Optional.of(
                        PROPERTY.text(new ForeignDeletes(now.first, now.last, now.maxRows, now.hasWrites, change)));
    }
}
