// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.rows.UpsertFiles;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;

/** Finds the commits in which a tombstone or another engine has deleted rows. It reads no files. */
final class Deletions {
    private Deletions() {}

    /** Adds what has happened since the checked snapshot of {@code known}. Where the history does not show that, it assumes a deletion. */
    static ErasureState since(ErasureState known, Table table, long nowMs) {
        Snapshot current = table.currentSnapshot();
        if (current == null) {
            return known;
        }
        List<Snapshot> unchecked = new ArrayList<>();
        Snapshot reached = null;
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (snapshot.sequenceNumber() <= known.checkedSequenceNumber()) {
                reached = snapshot;
                break;
            }
            unchecked.add(snapshot);
        }
        boolean isFirstCheck = known.checkedSequenceNumber() == 0;
        if (isFirstCheck && unchecked.stream().anyMatch(Deletions::isUnlabeledUpsert)) {
            return known.deletedAt(nowMs).checked(current); // an upgrade does not end the table's history at once
        }
        ErasureState state = reached != null && reached.sequenceNumber() < known.checkedSequenceNumber()
                ? known.rolledBackTo(reached)
                : known;
        if (reached == null && mayHideDeletion(known, unchecked.getLast())) {
            state = state.deletedAt(isFirstCheck ? unchecked.getLast().timestampMillis() : known.checkedMs());
        }
        for (Snapshot snapshot : unchecked) {
            state = isDeletion(snapshot) ? state.deletedAt(snapshot.timestampMillis()) : state;
        }
        return state.checked(current);
    }

    /** Whether snapshots have expired unchecked, and {@code oldest} may still have rows that they deleted. */
    private static boolean mayHideDeletion(ErasureState known, Snapshot oldest) {
        return oldest.sequenceNumber() > known.checkedSequenceNumber() + 1
                && has(oldest, SnapshotSummary.TOTAL_DELETE_FILES_PROP);
    }

    private static boolean isDeletion(Snapshot snapshot) {
        if (DataOperations.REPLACE.equals(snapshot.operation())) {
            return false;
        }
        if (StreamHead.of(snapshot).isEmpty()) {
            return has(snapshot, SnapshotSummary.ADDED_DELETE_FILES_PROP)
                    || has(snapshot, SnapshotSummary.DELETED_FILES_PROP);
        }
        return isUnlabeledUpsert(snapshot)
                || (has(snapshot, SnapshotSummary.ADDED_DELETE_FILES_PROP)
                        && Boolean.parseBoolean(snapshot.summary().get(UpsertFiles.TOMBSTONES)));
    }

    /** The commit of a rewrite, or of a release up to 0.5.0. A conversion of equality deletes changes no rows. */
    private static boolean isUnlabeledUpsert(Snapshot snapshot) {
        return has(snapshot, SnapshotSummary.ADDED_DELETE_FILES_PROP)
                && !snapshot.summary().containsKey(UpsertFiles.TOMBSTONES)
                && !DataOperations.REPLACE.equals(snapshot.operation())
                && !(DataOperations.DELETE.equals(snapshot.operation())
                        && has(snapshot, SnapshotSummary.REMOVED_EQ_DELETES_PROP))
                && StreamHead.of(snapshot).isPresent();
    }

    private static boolean has(Snapshot snapshot, String count) {
        return snapshot.summary() != null
                && !snapshot.summary().getOrDefault(count, "0").equals("0");
    }
}
