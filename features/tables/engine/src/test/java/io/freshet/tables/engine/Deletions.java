// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.PositionDeletes;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.RowRemoval;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;

/** Deletes rows as other engines do, or as a fault of Freshet would. */
final class Deletions {
    private Deletions() {}

    /** Commits a change with the summary of the current snapshot, so that it looks like one of Freshet. */
    static void asFault(Table table, SnapshotUpdate<?> change) {
        table.currentSnapshot().summary().forEach((name, value) -> {
            if (name.startsWith("freshet.")) {
                change.set(name, value);
            }
        });
        change.commit();
    }

    /** Returns the change uncommitted. */
    static OverwriteFiles copyOnWrite(Table table, Predicate<RowPlace> isDeleted) {
        RowRemoval removal =
                new RowRemoval(table, Randomness.secure().nextUuid().toString());
        removal.run(0, Long.MAX_VALUE, isDeleted, (_, _) -> {});
        OverwriteFiles change = table.newOverwrite();
        removal.removed().forEach(change::deleteFile);
        removal.kept().forEach(change::addFile);
        return change;
    }

    /** For format version 2. */
    static void mergeOnRead(Table table, Predicate<RowPlace> isDeleted) {
        PositionDeletes deletes =
                new PositionDeletes(table, Randomness.secure().nextUuid().toString());
        FileRows.readPlaced(table, files(table), table.schema(), (file, position, row) -> {
            if (isDeleted.test(RowPlace.of(row))) {
                deletes.add(file.file(), position);
            }
        });
        RowDelta change = table.newRowDelta();
        deletes.finish().forEach(change::addDeletes);
        change.commit();
    }

    /** Spark's {@code rewrite_data_files} of all files, and {@code expire_snapshots}. */
    static void compactAndExpire(Table table) {
        RewriteFiles change =
                table.newRewrite().validateFromSnapshot(table.currentSnapshot().snapshotId());
        replaceFiles(table, _ -> {}, change::deleteFile, change::addFile);
        change.commit();
        expireSnapshots(table);
    }

    static void expireSnapshots(Table table) {
        table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).retainLast(1).commit();
    }

    /** Changes rows, and returns the change uncommitted. */
    static OverwriteFiles update(Table table, Consumer<Record> edit) {
        OverwriteFiles change = table.newOverwrite();
        replaceFiles(table, edit, change::deleteFile, change::addFile);
        return change;
    }

    private static void replaceFiles(
            Table table, Consumer<Record> edit, Consumer<DataFile> removed, Consumer<DataFile> added) {
        RowFiles rows = new RowFiles(Randomness.secure().nextUuid().toString());
        FileShape shape = FileShape.of(table);
        FileRows.read(table, files(table), shape.schema(), row -> {
            edit.accept(row);
            rows.add(table, shape, row, 0);
        });
        files(table).forEach(file -> removed.accept(file.file()));
        rows.finish().forEach(added);
    }

    static List<FileScanTask> files(Table table) {
        return StreamSupport.stream(table.newScan().planFiles().spliterator(), false)
                .toList();
    }
}
