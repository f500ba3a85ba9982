// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;

/** Reads the committed rows that a commit of an upsert table depends on. Rows are streamed, and never collected. */
final class StoredRows {
    private final Table table;
    private final Schema schema;
    private final RowKeys keys;

    /**
     * @param table as it is before the commit
     * @param schema of the rows that are returned, which {@code keys} belong to
     */
    StoredRows(Table table, Schema schema, RowKeys keys) {
        this.table = table;
        this.schema = schema;
        this.keys = keys;
    }

    /**
     * Finds the rows of many keys in one pass. Column bounds exclude files first; then only the key columns of the others are read; whole
     * rows are read only from files that have one of the keys.
     */
    void find(Set<List<Object>> wanted, BiConsumer<List<Object>, Record> reader) {
        if (wanted.isEmpty()) {
            return;
        }
        KeyBounds bounds = new KeyBounds(keys, wanted);
        List<FileScanTask> tasks = plan(
                table.newScan().includeColumnStats(), task -> bounds.mayMatch(task.file()) && hasAny(task, wanted));
        FileRows.read(table, tasks, schema, row -> {
            List<Object> key = keys.keyOf(row);
            if (key != null && wanted.contains(key)) {
                reader.accept(key, row);
            }
        });
    }

    private boolean hasAny(FileScanTask task, Set<List<Object>> wanted) {
        try (CloseableIterable<Record> rows = FileRows.open(table, task, keys.columns())) {
            for (Record row : rows) {
                List<Object> key = keys.keyOf(row);
                if (key != null && wanted.contains(key)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads at least the rows that do not precede {@code truncate}, from the files whose bounds allow such rows. */
    void readSince(Origin truncate, Consumer<Record> reader) {
        String time = RowLayout.KAFKA + "." + RowLayout.TIMESTAMP;
        String position = RowLayout.KAFKA + "." + Origin.POSITION;
        Expression since = Expressions.alwaysTrue();
        if (truncate.timestampMs() >= 0 && truncate.timestampMs() <= Long.MAX_VALUE / 1000) {
            since = Expressions.or(
                    Expressions.isNull(time), Expressions.greaterThanOrEqual(time, truncate.timestampMs() * 1000));
            if (truncate.position() >= 0 && table.schema().findField(position) != null) {
                since = Expressions.or(since, Expressions.greaterThanOrEqual(position, truncate.position()));
            }
        }
        FileRows.read(table, plan(table.newScan().filter(since), task -> true), schema, reader);
    }

    private List<FileScanTask> plan(TableScan scan, Predicate<FileScanTask> isWanted) {
        List<FileScanTask> tasks = new ArrayList<>();
        try (CloseableIterable<FileScanTask> all = scan.planFiles()) {
            for (FileScanTask task : all) {
                if (isWanted.test(task)) {
                    tasks.add(task);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tasks;
    }
}
