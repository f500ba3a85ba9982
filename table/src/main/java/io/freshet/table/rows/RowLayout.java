// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.columns.Filler;
import io.freshet.table.columns.InferredType;
import io.freshet.table.columns.OtherNames;
import io.freshet.table.columns.Unfit;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a table and how a record fills them. A value without fields has the column {@code value}, and {@code key} stands
 * beside it; a value with fields has a column for each, and its key is {@code _key}. Columns that others have added stay empty.
 */
public final class RowLayout {
    /** Where the record comes from. One column, so that no name of Kafka's meets one of the user's. */
    public static final String KAFKA = "_kafka";

    static final String PARTITION = "partition";
    static final String OFFSET = "offset";
    static final String TIMESTAMP = "timestamp";
    static final String HEADERS = "headers";
    static final String KEY = "key";
    static final String VALUE = "value";

    /** The key's column where each field of a value has one, which may be called key. */
    static final String KEY_BESIDE_FIELDS = "_key";

    /** Properties of a table, with the names of formats. */
    static final String KEY_FORMAT = "freshet.key-format";

    static final String VALUE_FORMAT = "freshet.value-format";

    private static final String NAME_TAKEN = "The value has a field named " + KAFKA + " or " + KEY_BESIDE_FIELDS
            + ", which is reserved for the record's metadata or key";
    private static final String NO_FIELDS = "The value is not an object, so its fields cannot be mapped to columns";

    /** A number that no field of a schema has. */
    private static final int NO_SOURCE = 0;

    /** A column counts microseconds. */
    private static final long MAX_TIMESTAMP_MS = Long.MAX_VALUE / 1000;

    private final Schema schema;
    // Empty records: a copy costs less than a new one, which looks its type up in a shared cache.
    private final Record emptyRow;
    private final Record emptyOrigin;
    private final Record emptyHeader;
    private final ColumnFormat key;
    private final ColumnFormat value;
    private final String keyName;
    private final Filler columns;
    private final Filler keys;

    private RowLayout(Schema schema, ColumnFormat key, ColumnFormat value, OtherNames names) {
        this.schema = schema;
        this.key = key;
        this.value = value;
        emptyRow = GenericRecord.create(schema);
        emptyOrigin = GenericRecord.create(schema.findType(KAFKA).asStructType());
        emptyHeader = GenericRecord.create(schema.findType(KAFKA + "." + HEADERS)
                .asListType()
                .elementType()
                .asStructType());
        columns = Filler.of(schema.asStruct(), "", names);
        keyName = keyName(value);
        NestedField keyColumn = schema.asStruct().field(keyName);
        // Until a key says what it is, its column holds nothing.
        keys = Filler.of(keyColumn == null ? StructType.of() : keyColumn.type(), keyName, names);
    }

    /** The columns of a new table. Those of fields come with the first records that have them. */
    public static Schema schema(ColumnFormat key, ColumnFormat value) {
        StructType header = StructType.of(
                NestedField.required(9, KEY, Types.StringType.get()),
                NestedField.optional(10, VALUE, Types.BinaryType.get()));
        StructType kafka = StructType.of(
                NestedField.required(4, PARTITION, Types.IntegerType.get()),
                NestedField.required(5, OFFSET, Types.LongType.get()),
                NestedField.optional(6, TIMESTAMP, Types.TimestampType.withZone()),
                NestedField.optional(7, HEADERS, Types.ListType.ofRequired(8, header)));
        List<NestedField> columns = new ArrayList<>();
        columns.add(NestedField.required(1, KAFKA, kafka));
        if (!key.hasColumns()) {
            columns.add(NestedField.optional(2, keyName(value), typeOf(key)));
        }
        if (!value.hasColumns()) {
            columns.add(NestedField.optional(3, VALUE, typeOf(value)));
        }
        return new Schema(columns);
    }

    /** What {@link #of(Table)} needs to know the layout again. */
    public static Map<String, String> properties(ColumnFormat key, ColumnFormat value) {
        return Map.of(KEY_FORMAT, key.name(), VALUE_FORMAT, value.name());
    }

    /** The key's column. */
    static String keyName(ColumnFormat value) {
        return value.hasColumns() ? KEY_BESIDE_FIELDS : KEY;
    }

    private static Type typeOf(ColumnFormat format) {
        return format == ColumnFormat.raw ? Types.BinaryType.get() : Types.StringType.get();
    }

    /** The layout of {@code table}; INVALID if it has not got the columns. */
    public static RowLayout of(Table table) {
        String key = table.properties().get(KEY_FORMAT);
        String value = table.properties().get(VALUE_FORMAT);
        if (key == null || value == null) {
            return of(table.schema());
        }
        requireOrigin(table.schema());
        return new RowLayout(
                table.schema(), ColumnFormat.valueOf(key), ColumnFormat.valueOf(value), OtherNames.of(table));
    }

    /** The layout of a table with this schema, whose keys and values have no fields. */
    public static RowLayout of(Schema schema) {
        requireOrigin(schema);
        return new RowLayout(schema, plainFormat(schema, KEY), plainFormat(schema, VALUE), OtherNames.NONE);
    }

    private static void requireOrigin(Schema schema) {
        Schema ours = schema(ColumnFormat.raw, ColumnFormat.raw);
        for (String column : List.of(PARTITION, OFFSET, TIMESTAMP, HEADERS + "." + KEY, HEADERS + "." + VALUE)) {
            String name = KAFKA + "." + column.replace(HEADERS + ".", HEADERS + ".element.");
            if (!ours.findType(name).equals(schema.findType(name))) {
                throw unfit(name, schema.findType(name));
            }
        }
    }

    private static ColumnFormat plainFormat(Schema schema, String column) {
        for (ColumnFormat format : List.of(ColumnFormat.raw, ColumnFormat.string)) {
            if (typeOf(format).equals(schema.findType(column))) {
                return format;
            }
        }
        throw unfit(column, schema.findType(column));
    }

    private static FreshetException unfit(String column, @Nullable Type found) {
        return new FreshetException(
                ErrorKind.INVALID,
                "The table's column " + column + (found == null ? " is missing" : " has type " + found)
                        + ", so records cannot be written; publish to another table with --table");
    }

    public ColumnFormat key() {
        return key;
    }

    public ColumnFormat value() {
        return value;
    }

    public Schema schema() {
        return schema;
    }

    /** Whether the column holds the record's key. */
    public boolean isKey(String column) {
        return column.equals(keyName);
    }

    /** Whether there are columns for all of a key that was decoded without a schema. */
    public boolean hasKeyColumns(@Nullable Object decoded) {
        return keys.hasColumns(decoded);
    }

    /** Whether there are columns for all fields of a value that was decoded without a schema. */
    public boolean hasValueColumns(@Nullable Object decoded) {
        return columns.hasColumns(decoded);
    }

    /** The columns for a key of this type; null if it says nothing. */
    public StructType columnsOfKey(@Nullable Type type) {
        return type == null ? StructType.of() : StructType.of(NestedField.optional(NO_SOURCE, keyName, type));
    }

    /** The same for a value. INVALID if it has no fields but needs some. */
    public StructType columnsOfValue(@Nullable Type type) {
        if (type == null) {
            return StructType.of();
        }
        if (!value.hasColumns()) {
            return StructType.of(NestedField.optional(NO_SOURCE, VALUE, type));
        }
        if (!type.isStructType()) {
            throw Unfit.because(NO_FIELDS);
        }
        if (type.asStructType().field(KAFKA) != null || type.asStructType().field(KEY_BESIDE_FIELDS) != null) {
            throw Unfit.because(NAME_TAKEN);
        }
        return type.asStructType();
    }

    /** The row of {@code record}, whose formats have no fields. INVALID if a key or value is not what its column holds. */
    public Record row(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        byte[] keyBytes = record.key();
        byte[] valueBytes = record.value();
        return row(
                record,
                keyBytes == null ? null : key.convert(keyBytes),
                valueBytes == null ? null : value.convert(valueBytes));
    }

    /** The row of {@code record} with what its key and value say. INVALID if they do not fit. */
    public Record row(ConsumerRecord<?, ?> record, @Nullable Object decodedKey, @Nullable Object decodedValue) {
        Record from = emptyOrigin.copy();
        from.setField(PARTITION, record.partition());
        from.setField(OFFSET, record.offset());
        from.setField(TIMESTAMP, timestamp(record.timestamp()));
        from.setField(HEADERS, headers(record));
        Record row = value.hasColumns() && decodedValue != null
                ? (Record) columns.fillPresent(requireFields(decodedValue))
                : emptyRow.copy();
        if (!value.hasColumns()) {
            row.setField(VALUE, decodedValue);
        }
        if (decodedKey != null && InferredType.of(decodedKey) != null) {
            row.setField(keyName, keys.fill(decodedKey));
        }
        row.setField(KAFKA, from);
        return row;
    }

    private static Object requireFields(Object decodedValue) {
        if (decodedValue instanceof Map<?, ?> fields
                && !fields.containsKey(KAFKA)
                && !fields.containsKey(KEY_BESIDE_FIELDS)) {
            return decodedValue;
        }
        throw Unfit.because(decodedValue instanceof Map ? NAME_TAKEN : NO_FIELDS);
    }

    /** Null for a record without one, and where the column cannot count so far. */
    private static @Nullable OffsetDateTime timestamp(long timestampMs) {
        return timestampMs < 0 || timestampMs > MAX_TIMESTAMP_MS
                ? null
                : Instant.ofEpochMilli(timestampMs).atOffset(ZoneOffset.UTC);
    }

    private List<Record> headers(ConsumerRecord<?, ?> record) {
        List<Record> rows = new ArrayList<>();
        for (Header one : record.headers()) {
            Record row = emptyHeader.copy();
            row.setField(KEY, one.key());
            row.setField(VALUE, one.value() == null ? null : ByteBuffer.wrap(one.value()));
            rows.add(row);
        }
        return rows;
    }
}
