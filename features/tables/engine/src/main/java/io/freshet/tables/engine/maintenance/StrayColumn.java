// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.ParquetFooter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.iceberg.parquet.ParquetSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.jspecify.annotations.Nullable;

/**
 * An empty column {@code NAME_old} that a rewrite by release 0.5.0 or earlier wrote to its files and then dropped. It has the highest IDs
 * of these files, so a REST catalog did not record them.
 *
 * @param fileColumns all columns of such a file
 */
record StrayColumn(Schema fileColumns, NestedField column) {
    private static final Pattern NAME = Pattern.compile(".*_old\\d*", Pattern.DOTALL);

    /** Added to an ID, gives one that neither a file nor Iceberg uses. */
    private static final int UNUSED_IDS = 1_000_000_000;

    /** Reads the footer of a file that a rewrite has added. */
    static Optional<StrayColumn> in(Table table, DataFile file) {
        Schema columns = columns(table, file);
        return find(columns.asStruct(), columns.highestFieldId())
                .filter(column -> table.schemas().values().stream().noneMatch(schema -> has(schema, column)))
                .map(column -> new StrayColumn(columns, column));
    }

    private static Schema columns(Table table, DataFile file) {
        InputFile input = table.io().newInputFile(file.location(), file.fileSizeInBytes());
        try (SeekableInputStream in = input.newStream()) {
            FileMetaData footer = ParquetFooter.read(input, in)
                    .orElseThrow(() -> new IOException(file.location() + " is not a Parquet file"));
            return ParquetSchemaUtil.convert(new ParquetMetadataConverter()
                    .fromParquetMetadata(footer)
                    .getFileMetaData()
                    .getSchema());
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
    }

    /** Such a column directly follows the one that replaced it, both in its struct and by ID. */
    private static Optional<NestedField> find(Type parent, int highestId) {
        List<NestedField> fields = parent.isNestedType() ? parent.asNestedType().fields() : List.of();
        for (int i = 0; i < fields.size(); i++) {
            NestedField field = fields.get(i);
            if (ids(field).contains(highestId)) {
                boolean isOld = i > 0
                        && NAME.matcher(field.name()).matches()
                        && field.name().startsWith(fields.get(i - 1).name())
                        && ids(fields.get(i - 1)).contains(field.fieldId() - 1);
                return isOld ? Optional.of(field) : find(field.type(), highestId);
            }
        }
        return Optional.empty();
    }

    private static Set<Integer> ids(NestedField field) {
        return TypeUtil.indexById(StructType.of(field)).keySet();
    }

    private static boolean has(Schema schema, NestedField stored) {
        NestedField column = schema.findField(stored.fieldId());
        if (column == null) {
            return false;
        }
        // Converted there and back, because a footer does not distinguish all types.
        NestedField written = ParquetSchemaUtil.convert(ParquetSchemaUtil.convert(new Schema(column), "table"))
                .columns()
                .get(0);
        return written.name().equals(stored.name())
                && written.type().typeId() == stored.type().typeId();
    }

    int lastId() {
        return fileColumns.highestFieldId();
    }

    /** Whether {@code isColumn} accepts one of its IDs. */
    boolean collides(IntPredicate isColumn) {
        return IntStream.rangeClosed(column.fieldId(), lastId()).anyMatch(isColumn);
    }

    /** The same columns, of which those that were added after the rewrite have IDs that its files do not have. */
    Schema hiddenFrom(Schema columns) {
        Type hidden = TypeUtil.assignIds(
                columns.asStruct(), id -> id >= column.fieldId() && id <= lastId() ? id + UNUSED_IDS : id);
        return new Schema(hidden.asStructType().fields());
    }

    /** Reads one of {@code columns} from a file, including the deleted rows. */
    static boolean hasValues(Table table, DataFile file, Schema columns, int id) {
        try (CloseableIterable<Record> rows = FileRows.open(table, file, TypeUtil.select(columns, Set.of(id)))) {
            for (Record row : rows) {
                if (hasValue(row, id)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
    }

    private static boolean hasValue(@Nullable Object value, int id) {
        if (value instanceof Record struct) {
            List<NestedField> fields = struct.struct().fields();
            return IntStream.range(0, fields.size())
                    .anyMatch(i -> fields.get(i).fieldId() == id ? struct.get(i) != null : hasValue(struct.get(i), id));
        }
        if (value instanceof Map<?, ?> map) {
            return hasValue(map.keySet(), id) || hasValue(map.values(), id);
        }
        return value instanceof Collection<?> all && all.stream().anyMatch(element -> hasValue(element, id));
    }
}
