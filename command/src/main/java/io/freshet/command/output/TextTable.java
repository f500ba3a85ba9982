// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Formats rows as aligned columns. Each row is exactly one line, because control characters are replaced with visible symbols. Cells are
 * never truncated, and at least two spaces separate them. Used by one thread.
 *
 * <p>The first call of {@link #takeLines} fixes the column widths, so a long result can be printed in parts.
 */
public final class TextTable {
    private static final int GAP = 2;
    private static final String NOTE_INDENT = "  ";

    private final List<Column> columns;
    private final int[] widths;
    private final List<Line> pending = new ArrayList<>();
    private boolean hasFixedWidths;

    /**
     * A column of a table.
     *
     * @param minWidth in code points
     */
    public record Column(String header, boolean isRightAligned, int minWidth) {
        /** Reserves room for rows that are added after the widths are fixed. */
        public Column withMinWidth(int width) {
            return new Column(header, isRightAligned, width);
        }
    }

    private sealed interface Line {}

    private record Row(List<String> cells) implements Line {}

    private record Note(String text) implements Line {}

    /** A left-aligned column, for text. */
    public static Column left(String header) {
        return new Column(header, false, 0);
    }

    /** A right-aligned column, for numbers. */
    public static Column right(String header) {
        return new Column(header, true, 0);
    }

    /** A table whose first line holds the headers, unless all of them are empty. */
    public TextTable(Column... columns) {
        this.columns = List.of(columns);
        this.widths = this.columns.stream().mapToInt(Column::minWidth).toArray();
        if (this.columns.stream().anyMatch(column -> !column.header().isEmpty())) {
            row(this.columns.stream().map(Column::header).toArray());
        }
    }

    /** Adds a row. Cells at the end may be omitted. */
    public void row(Object... cells) {
        if (cells.length > columns.size()) {
            throw new IllegalArgumentException(
                    "A row has " + cells.length + " cells, but the table has " + columns.size() + " columns");
        }
        List<String> texts =
                Arrays.stream(cells).map(cell -> visible(String.valueOf(cell))).toList();
        for (int i = 0; i < texts.size() && !hasFixedWidths; i++) {
            widths[i] = Math.max(widths[i], width(texts.get(i)));
        }
        pending.add(new Row(texts));
    }

    /** Adds an indented line below the previous row. It does not affect the column widths. */
    public void note(String text) {
        pending.add(new Note(visible(text)));
    }

    /** Returns the lines that were added since the previous call, without line terminators. */
    public List<String> takeLines() {
        List<String> lines = new ArrayList<>();
        takeLines(lines::add);
        return lines;
    }

    /** The same, one line at a time: one wide cell makes every line wide, so together they may not fit in memory. */
    public void takeLines(Consumer<String> sink) {
        hasFixedWidths = true;
        for (Line line : pending) {
            sink.accept(line instanceof Row row ? format(row.cells()) : NOTE_INDENT + ((Note) line).text());
        }
        pending.clear();
    }

    /** Padding is written only in front of text, so no line ends with it. */
    private String format(List<String> cells) {
        StringBuilder line = new StringBuilder();
        int spaces = 0;
        for (int i = 0; i < cells.size(); i++) {
            String cell = cells.get(i);
            int padding = Math.max(0, widths[i] - width(cell));
            boolean isRightAligned = columns.get(i).isRightAligned();
            spaces += isRightAligned ? padding : 0;
            if (!cell.isEmpty()) {
                line.append(" ".repeat(spaces)).append(cell);
                spaces = 0;
            }
            spaces += GAP + (isRightAligned ? 0 : padding);
        }
        return line.toString();
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }

    /** Replaces control characters with Unicode's pictures of them, and those without a picture with U+FFFD. */
    private static String visible(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character < ' ') {
                shown.append((char) ('\u2400' + character));
            } else if (character == '\u007f') {
                shown.append('\u2421');
            } else {
                shown.append(Character.isISOControl(character) ? '\ufffd' : character);
            }
        }
        return shown.toString();
    }
}
