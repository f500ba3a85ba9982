// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;

/** Reads the rows of a whole snapshot that are not deleted, as a query would see them. */
public final class LiveRows {
    private LiveRows() {}

    /** Receives the key of a row, and where the row is stored. */
    public interface KeyVisitor {
        void accept(List<Object> key, String dataFile, long position);
    }

    /** All columns of the current snapshot. */
    public static void read(Table table, Consumer<Record> reader) {
        FileRows.read(table, files(table, table.newScan()), table.schema(), reader);
    }

    /** Reads only the key columns of an upsert table. Rows without a key are skipped. */
    public static void readKeys(Table table, long snapshotId, KeyVisitor visitor) {
        RowKeys keys = RowKeys.of(table);
        List<FileScanTask> files = files(table, table.newScan().useSnapshot(snapshotId));
        FileRows.readPlaced(table, files, keys.columns(), (task, position, row) -> {
            List<Object> key = keys.keyOf(row);
            if (key != null) {
                visitor.accept(key, task.file().location(), position);
            }
        });
    }

    private static List<FileScanTask> files(Table table, TableScan scan) {
        List<FileScanTask> files = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks = scan.planFiles()) {
            tasks.forEach(files::add);
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
        return files;
    }
}
