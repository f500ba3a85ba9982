// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.SchemaChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.expressions.Expressions;

/**
 * What one commit does to a table, all of it or nothing.
 *
 * @param columns that its files need
 * @param added files with new rows
 * @param deletes files with keys of earlier rows that go
 * @param removed files whose rows go; without a correction none are added then
 * @param correction present if it is about offsets that were published before
 * @param basis present if {@code deletes} are position deletes or deletion vectors
 */
public record TableChange(
        Optional<SchemaChange> columns,
        List<DataFile> added,
        List<DeleteFile> deletes,
        List<DataFile> removed,
        Optional<Correction> correction,
        UpsertEffects effects,
        Optional<PositionBasis> basis) {
    public TableChange {
        deletes = List.copyOf(deletes);
        added = List.copyOf(added);
        removed = List.copyOf(removed);
    }

    public TableChange(
            Optional<SchemaChange> columns, List<DataFile> added, List<DeleteFile> deletes, List<DataFile> removed) {
        this(columns, added, deletes, removed, Optional.empty());
    }

    public TableChange(
            Optional<SchemaChange> columns,
            List<DataFile> added,
            List<DeleteFile> deletes,
            List<DataFile> removed,
            Optional<Correction> correction) {
        this(columns, added, deletes, removed, correction, UpsertEffects.NONE, Optional.empty());
    }

    public TableChange with(UpsertEffects upsertEffects) {
        return new TableChange(columns, added, deletes, removed, correction, upsertEffects, basis);
    }

    /** The same change with other deletes. */
    public TableChange withPositions(List<DeleteFile> positions, PositionBasis positionBasis) {
        return new TableChange(columns, added, positions, removed, correction, effects, Optional.of(positionBasis));
    }

    public TableChange withoutDeletes() {
        return new TableChange(columns, added, List.of(), removed, correction, effects, Optional.empty());
    }

    /** Whether it removes all earlier data files and delete files. */
    public boolean removesAll() {
        return effects.isTruncating()
                || correction.filter(Correction::replacesAll).isPresent();
    }

    /** Files that replace others, among offsets that were published before. */
    public static TableChange correcting(
            Optional<SchemaChange> columns, List<DataFile> added, List<DataFile> removed, Correction correction) {
        return new TableChange(columns, added, List.of(), removed, Optional.of(correction));
    }

    public static TableChange adding(List<DataFile> files) {
        return new TableChange(Optional.empty(), files, List.of(), List.of());
    }

    public static TableChange removing(List<DataFile> files) {
        return new TableChange(Optional.empty(), List.of(), List.of(), files);
    }

    /**
     * Adds all to {@code transaction} but for the snapshot, which is returned and not committed.
     *
     * @param tracksDrops false for a draft, which replaces columns itself
     */
    SnapshotUpdate<?> applyTo(Transaction transaction, boolean tracksDrops) {
        columns.ifPresent(change -> change.applyTo(transaction));
        Map<String, String> properties = new HashMap<>(effects.properties());
        if (tracksDrops) {
            properties.putAll(DroppedColumns.changes(transaction.table()));
        }
        if (!properties.isEmpty()) {
            UpdateProperties update = transaction.updateProperties();
            properties.forEach((name, value) -> {
                if (value.isEmpty()) {
                    update.remove(name);
                } else {
                    update.set(name, value);
                }
            });
            update.commit();
        }
        SnapshotUpdate<?> snapshot = snapshot(transaction);
        effects.summary().forEach(snapshot::set);
        return snapshot;
    }

    /**
     * Without history, Iceberg cannot search the commits since {@code readAt} for deleted rows. That is unnecessary if the table has no delete
     * files, because the commit also fails if a removed file is missing.
     */
    private static long validatedFrom(Table table, long readAt) {
        Snapshot current = table.currentSnapshot();
        return !TableTraits.of(table).hasHistory()
                        && current.deleteManifests(table.io()).stream()
                                .noneMatch(manifest -> manifest.hasAddedFiles() || manifest.hasExistingFiles())
                ? current.snapshotId()
                : readAt;
    }

    private SnapshotUpdate<?> snapshot(Transaction transaction) {
        if (removesAll()) {
            OverwriteFiles all = transaction.newOverwrite().overwriteByRowFilter(Expressions.alwaysTrue());
            added.forEach(all::addFile);
            return all;
        }
        Long readAt = correction.isPresent() ? correction.get().readAt() : null;
        if (!removed.isEmpty() && readAt != null) {
            OverwriteFiles overwrite = transaction
                    .newOverwrite()
                    .validateFromSnapshot(validatedFrom(transaction.table(), readAt))
                    .validateNoConflictingDeletes();
            removed.forEach(overwrite::deleteFile);
            added.forEach(overwrite::addFile);
            return overwrite;
        }
        if (!removed.isEmpty()) {
            DeleteFiles delete = transaction.newDelete();
            removed.forEach(delete::deleteFile);
            return delete;
        }
        if (!deletes.isEmpty()) {
            RowDelta delta = transaction.newRowDelta();
            added.forEach(delta::addRows);
            deletes.forEach(delta::addDeletes);
            basis.ifPresent(known -> {
                delta.validateFromSnapshot(known.snapshotId()).validateDeletedFiles();
                known.superseded().forEach(delta::removeDeletes);
            });
            return delta;
        }
        AppendFiles append = transaction.newAppend();
        added.forEach(append::appendFile);
        return append;
    }
}
