// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.ColumnRules;
import io.freshet.tables.engine.columns.Columns;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.RequiredColumns;
import io.freshet.tables.engine.columns.RowFiller;
import io.freshet.tables.engine.columns.ValueSchema;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.ValidationException;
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
    public static final String KAFKA = ColumnNames.KAFKA;

    public static final String PARTITION = "partition";
    public static final String OFFSET = "offset";
    public static final String TIMESTAMP = "timestamp";
    static final String HEADERS = "headers";
    static final String KEY = "key";
    static final String VALUE = "value";

    /** The key's column where each field of a value has one, which may be called key. */
    static final String KEY_BESIDE_FIELDS = ColumnNames.KEY;

    /** Properties of a table, with the names of formats. */
    static final String KEY_FORMAT = "freshet.key-format";

    static final String VALUE_FORMAT = "freshet.value-format";

    /** A number that no field of a schema has. */
    private static final int NO_SOURCE = 0;

    /** A column counts microseconds. */
    private static final long MAX_TIMESTAMP_MS = Long.MAX_VALUE / 1000;

    private final Schema schema;
    // Empty records: a copy costs less than a new one, which looks its type up in a shared cache.
    private final Record emptyOrigin;
    private final Record emptyHeader;
    private final ColumnFormat key;
    private final ColumnFormat value;
    private final String keyName;
    private final Columns columns;
    private final ColumnRules rules;
    private final RowFiller filler;

    private RowLayout(Schema schema, ColumnFormat key, ColumnFormat value, ColumnAliases names, ColumnRules rules) {
        this.schema = schema;
        this.key = key;
        this.value = value;
        emptyOrigin = GenericRecord.create(schema.findType(KAFKA).asStructType());
        emptyHeader = GenericRecord.create(schema.findType(KAFKA + "." + HEADERS)
                .asListType()
                .elementType()
                .asStructType());
        this.rules = rules;
        columns = new Columns(schema.asStruct(), names);
        keyName = keyName(value);
        filler = new RowFiller(columns, rules, keyName);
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
        ColumnFormat keyFormat = ColumnFormat.valueOf(key);
        ColumnFormat valueFormat = ColumnFormat.valueOf(value);
        boolean hasProtobuf = keyFormat == ColumnFormat.protobuf || valueFormat == ColumnFormat.protobuf;
        return new RowLayout(
                table.schema(), keyFormat, valueFormat, ColumnAliases.of(table), ColumnRules.of(table, hasProtobuf));
    }

    /** The layout with other columns; this one if they are the same. INVALID if Iceberg rejects them. */
    public RowLayout with(Columns changed) {
        if (changed.equals(columns)) {
            return this;
        }
        try {
            return new RowLayout(new Schema(changed.row().fields()), key, value, changed.names(), rules);
        } catch (ValidationException e) {
            throw RecordErrors.because(
                    "A renamed field would give two columns the same dotted path: " + e.getMessage());
        }
    }

    /** The layout of a table with this schema, whose keys and values have no fields. */
    public static RowLayout of(Schema schema) {
        requireOrigin(schema);
        return new RowLayout(
                schema, plainFormat(schema, KEY), plainFormat(schema, VALUE), ColumnAliases.NONE, ColumnRules.DEFAULT);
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

    public Columns columns() {
        return columns;
    }

    public ColumnRules rules() {
        return rules;
    }

    public RowFiller filler() {
        return filler;
    }

    /** The columns that lead to a field, from the top level down; see {@link ColumnAliases#find}. */
    public Optional<List<NestedField>> columnOf(String path) {
        return columns.names().find(columns.row(), path);
    }

    /** INVALID if the key column at the end of {@code column} does not hold its value exactly. */
    public void requireExact(Record row, List<NestedField> column) {
        filler.requireExact(row, column);
    }

    /** The column for values that their own columns do not hold exactly. */
    public Optional<NestedField> exactColumn() {
        return filler.exactColumn();
    }

    /** The column for keys of this schema. */
    public RequiredColumns columnsOfKey(ValueSchema of) {
        return new RequiredColumns(single(keyName, of.type()), of.sources(), false);
    }

    /** The columns for values of this schema. INVALID if they need fields but have none. */
    public RequiredColumns columnsOfValue(ValueSchema of) {
        Type type = of.type();
        if (type == null || !value.hasColumns()) {
            return new RequiredColumns(single(VALUE, type), of.sources(), false);
        }
        if (!type.isStructType()) {
            throw RecordErrors.because(RowFiller.NO_FIELDS);
        }
        return new RequiredColumns(type.asStructType(), of.sources(), false);
    }

    private static StructType single(String name, @Nullable Type type) {
        return type == null ? StructType.of() : StructType.of(NestedField.optional(NO_SOURCE, name, type));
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

    /** Builds the row of {@code record} from its decoded key and value. Fails with INVALID if they do not fit the table. */
    public Record row(ConsumerRecord<?, ?> record, @Nullable Object decodedKey, @Nullable Object decodedValue) {
        Record from = emptyOrigin.copy();
        from.setField(PARTITION, record.partition());
        from.setField(OFFSET, record.offset());
        from.setField(TIMESTAMP, timestamp(record.timestamp()));
        from.setField(HEADERS, headers(record));
        Record row = filler.fill(decodedKey, value.hasColumns() && decodedValue != null ? decodedValue : Map.of());
        if (!value.hasColumns()) {
            row.setField(VALUE, decodedValue);
        }
        row.setField(KAFKA, from);
        return row;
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
