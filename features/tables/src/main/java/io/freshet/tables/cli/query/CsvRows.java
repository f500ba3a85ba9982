// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import io.freshet.tables.engine.query.QueryRows;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a query result as UTF-8 CSV that spreadsheets can open directly. Text that they would interpret as a formula is prefixed with an
 * apostrophe.
 */
final class CsvRows implements QueryRows {
    private static final String BYTE_ORDER_MARK = "\ufeff";
    private static final Pattern FORMULA = Pattern.compile("^\\s*[=+\\-@\\t\\r|%]");

    private final PrintWriter out;
    private List<Column> columns = List.of();

    CsvRows(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void begin(List<Column> columns) {
        this.columns = columns;
        out.print(BYTE_ORDER_MARK);
        print(columns.stream().map(column -> text(column.name())).toList());
    }

    @Override
    public void row(List<@Nullable String> values) {
        List<String> cells = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            String value = values.get(i);
            cells.add(value == null ? "" : columns.get(i).isNumber() ? value : text(value));
        }
        print(cells);
    }

    private void print(List<String> cells) {
        out.print(String.join(",", cells) + "\r\n");
    }

    private static String text(String value) {
        String safe = FORMULA.matcher(value).find() ? "'" + value : value;
        return '"' + safe.replace("\"", "\"\"") + '"';
    }
}
