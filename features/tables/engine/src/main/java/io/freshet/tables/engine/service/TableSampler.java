// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.api.TableSample;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.VariantValues;
import io.freshet.tables.engine.rows.DeletedRows;
import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Reads the first rows of a table's small files. It runs in a broker, so the bytes that it reads are limited. */
final class TableSampler {
    private static final int ROWS = 20;
    private static final int MAX_FILES = 100;
    private static final int MAX_CELL_LENGTH = 300;
    private static final long MAX_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64);

    private TableSampler() {}

    static TableSample sample(Table table) {
        List<Types.NestedField> columns = table.schema().columns();
        List<List<@Nullable String>> rows = new ArrayList<>();
        long bytesLeft = MAX_BYTES;
        boolean hasLargeFiles = false;
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            Iterator<FileScanTask> next = tasks.iterator();
            for (int files = 0; files < MAX_FILES && rows.size() < ROWS && next.hasNext(); files++) {
                FileScanTask task = next.next();
                if (task.sizeBytes() > bytesLeft) {
                    hasLargeFiles = true;
                    continue;
                }
                bytesLeft -= task.sizeBytes();
                read(table, task, rows);
            }
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
        return new TableSample(
                columns.stream()
                        .map(column -> new TableSample.Column(
                                column.name(), withoutFieldIds(column.type()), column.isRequired()))
                        .toList(),
                rows,
                hasLargeFiles);
    }

    private static void read(Table table, FileScanTask task, List<List<@Nullable String>> rows) throws IOException {
        RoaringBitmap deleted =
                Objects.requireNonNull(DeletedRows.of(table, List.of(task)).get(task));
        try (CloseableIterable<Record> stored = FileRows.open(table, task.file(), table.schema())) {
            Iterator<Record> next = stored.iterator();
            for (int position = 0; rows.size() < ROWS && next.hasNext(); position++) {
                Record row = next.next();
                if (!deleted.contains(position)) {
                    List<@Nullable String> cells = new ArrayList<>();
                    for (int i = 0; i < row.size(); i++) {
                        cells.add(row.get(i) == null ? null : text(row.get(i)));
                    }
                    rows.add(cells);
                }
            }
        }
    }

    static String withoutFieldIds(Type type) {
        return type.toString().replaceAll("(?<=<|, )\\d+: ", "");
    }

    /** Text if the part that a cell can show is UTF-8, and otherwise hex. */
    private static String binary(ByteBuffer bytes) {
        CharBuffer text = CharBuffer.allocate(2 * MAX_CELL_LENGTH);
        if (!StandardCharsets.UTF_8
                .newDecoder()
                .decode(bytes.duplicate(), text, true)
                .isError()) {
            return text.flip().toString();
        }
        ByteBuffer shown = bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_CELL_LENGTH));
        return "(hex) " + HexFormat.ofDelimiter(" ").formatHex(ByteBuffers.toByteArray(shown));
    }

    static String text(@Nullable Object value) {
        String text;
        if (value instanceof Record row) {
            text = row.struct().fields().stream()
                    .map(field -> field.name() + ": " + text(row.getField(field.name())))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (value instanceof List<?> list) {
            text = list.stream()
                    .limit(MAX_CELL_LENGTH)
                    .map(TableSampler::text)
                    .collect(Collectors.joining(", ", "[", "]"));
        } else if (value instanceof Map<?, ?> map) {
            text = map.entrySet().stream()
                    .limit(MAX_CELL_LENGTH)
                    .map(entry -> text(entry.getKey()) + ": " + text(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (value instanceof ByteBuffer bytes) {
            text = binary(bytes);
        } else if (value instanceof Variant variant) {
            text = JsonText.of(VariantValues.decode(variant));
        } else if (value instanceof BigDecimal number) {
            text = number.toPlainString();
        } else {
            text = value instanceof byte[] fixed ? HexFormat.of().formatHex(fixed) : String.valueOf(value);
        }
        return text.length() > MAX_CELL_LENGTH
                ? text.substring(0, text.offsetByCodePoints(MAX_CELL_LENGTH + 1, -1)) + "…"
                : text;
    }
}
