// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import io.freshet.command.output.TextTable;
import io.freshet.tables.engine.query.QueryRows;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints a query result as a table. The first rows determine the column widths, and later rows are streamed. */
final class TextRows implements QueryRows {
    private static final int MEASURED_ROWS = 1_000;

    private final PrintWriter out;
    private TextTable table = new TextTable();
    private long count;

    TextRows(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void begin(List<Column> columns) {
        table = new TextTable(columns.stream()
                .map(column -> column.isNumber() ? TextTable.right(column.name()) : TextTable.left(column.name()))
                .toArray(TextTable.Column[]::new));
    }

    @Override
    public void row(List<@Nullable String> values) {
        table.row(values.stream().map(value -> value == null ? "null" : value).toArray());
        if (++count >= MEASURED_ROWS) {
            table.takeLines(out::println);
        }
    }

    /** Prints the remaining rows and the row count. */
    void end() {
        table.takeLines(out::println);
        out.println(count == 1 ? "(1 row)" : "(" + count + " rows)");
    }
}
