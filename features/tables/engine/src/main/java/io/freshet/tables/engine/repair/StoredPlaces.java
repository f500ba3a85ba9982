// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;

/** Reads which records a table has rows of, from the columns of the partition and the offset alone. */
final class StoredPlaces {
    private static final String OFFSET = RowLayout.KAFKA + "." + RowLayout.OFFSET;

    private StoredPlaces() {}

    /** Reads at least the rows of a scan from {@code startOffset}, inclusive, to {@code endOffset}, exclusive. */
    static void read(TableScan scan, long startOffset, long endOffset, Consumer<RowPlace> reader) {
        Expression range = Expressions.and(
                Expressions.greaterThanOrEqual(OFFSET, startOffset), Expressions.lessThan(OFFSET, endOffset));
        read(scan.table(), files(scan.filter(range)), reader);
    }

    static void read(Table table, List<FileScanTask> files, Consumer<RowPlace> reader) {
        Schema columns = table.schema().select(RowLayout.KAFKA + "." + RowLayout.PARTITION, OFFSET);
        FileRows.read(table, files, columns, row -> reader.accept(RowPlace.of(row)));
    }

    static List<FileScanTask> files(TableScan scan) {
        try (CloseableIterable<FileScanTask> planning = scan.planFiles()) {
            List<FileScanTask> files = new ArrayList<>();
            planning.forEach(files::add);
            return files;
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(scan.table(), e);
        }
    }
}
