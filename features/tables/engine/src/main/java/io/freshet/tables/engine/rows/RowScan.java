// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;

/** Reads every row of a table that is not deleted. */
public final class RowScan {
    private RowScan() {}

    /** The rows of the current snapshot, as {@code table} knows it, by partition. */
    public static Map<Integer, PartitionRows> of(Table table) {
        return of(table, place -> true);
    }

    /** The same, of rows that {@code isCounted}. */
    public static Map<Integer, PartitionRows> of(Table table, Predicate<RowPlace> isCounted) {
        return of(table, Expressions.alwaysTrue(), isCounted);
    }

    /** Like the other overload, but skips files whose rows are all before {@code startOffset}, or at or after {@code endOffset}. */
    public static Map<Integer, PartitionRows> of(
            Table table, long startOffset, long endOffset, Predicate<RowPlace> isCounted) {
        String offset = RowLayout.KAFKA + "." + RowLayout.OFFSET;
        return of(
                table,
                Expressions.and(
                        Expressions.greaterThanOrEqual(offset, startOffset), Expressions.lessThan(offset, endOffset)),
                isCounted);
    }

    private static Map<Integer, PartitionRows> of(Table table, Expression fileFilter, Predicate<RowPlace> isCounted) {
        Map<Integer, PartitionRows> found = new HashMap<>();
        boolean hasFields = RowLayout.of(table).value().hasColumns();
        Schema columns =
                hasFields ? table.schema() : table.schema().select(RowLayout.KAFKA, RowLayout.KEY, RowLayout.VALUE);
        List<FileScanTask> files = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks =
                table.newScan().filter(fileFilter).planFiles()) {
            tasks.forEach(files::add);
        } catch (IOException | UncheckedIOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the files of " + table.name() + ": " + e.getMessage(), e);
        }
        FileRows.read(table, files, columns, row -> {
            RowPlace place = RowPlace.of(row);
            if (isCounted.test(place)) {
                found.computeIfAbsent(place.partition(), ignored -> new PartitionRows())
                        .add(place.offset(), RowDigest.of(row, hasFields));
            }
        });
        return found;
    }
}
