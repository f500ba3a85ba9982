// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static io.freshet.tables.engine.formats.DebeziumColumns.EVENT;
import static io.freshet.tables.engine.formats.DebeziumColumns.OPERATION;
import static io.freshet.tables.engine.formats.DebeziumColumns.SOURCE_TIME;
import static io.freshet.tables.engine.formats.DebeziumColumns.UNCHANGED;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Debezium's change events, which have the row {@code before} and {@code after} the change, and the operation {@code op}. For an upsert
 * table, an event is a {@link Change}. For an append table, it is a row with the {@link DebeziumColumns}.
 */
final class DebeziumDecoder implements Decoder {
    /** Create, snapshot read, update, delete, truncate and logical decoding message. */
    private static final Set<String> OPERATIONS = Set.of("c", "r", "u", "d", "t", "m");

    /** The column of a MongoDB document. It stays text, because the documents of a collection need not have common types. */
    private static final String DOCUMENT = "document";

    private static final ValueSchema OF_SCHEMALESS =
            new ValueSchema(StructType.of(OPERATION, SOURCE_TIME, UNCHANGED), Map.of());

    private final Decoder inner;
    private final boolean isUpsert;

    /** False for tables of the first mapping, which have only the operation. */
    private final boolean keepsEvent;

    private final DebeziumColumns columns;
    private final DebeziumUpdates updates = new DebeziumUpdates();
    private final UnaryOperator<ValueSchema> ofRows = DebeziumColumns.cached(DebeziumDecoder::ofRow);
    private final UnaryOperator<ValueSchema> ofEvents = DebeziumColumns.cached(this::ofEvent);

    DebeziumDecoder(Decoder inner, boolean isUpsert, TypeMapping mapping) {
        this.inner = inner;
        this.isUpsert = isUpsert;
        keepsEvent = mapping != TypeMapping.V1;
        columns = new DebeziumColumns(
                keepsEvent
                        ? Set.of(OPERATION.name(), SOURCE_TIME.name(), UNCHANGED.name(), EVENT)
                        : Set.of(OPERATION.name()));
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        return decode(bytes, new RecordHeaders());
    }

    @Override
    public DecodedValue decode(byte[] bytes, Headers headers) {
        DecodedValue decoded = inner.decode(bytes, headers);
        if (decoded.value() == null) {
            return withoutRow(Change.Kind.DELETE);
        }
        DebeziumFields event =
                new DebeziumFields(decoded.value() instanceof Map<?, ?> fields ? fields : Map.of(), decoded.schema());
        if (!(event.get("op") instanceof String operation)) {
            throw RecordErrors.because("The value is not a Debezium change event: the field op is missing; "
                    + "if the connector uses ExtractNewRecordState, set table.envelope to debezium-unwrapped");
        }
        if (!OPERATIONS.contains(operation)) {
            throw RecordErrors.because("The change event has the unknown operation '" + operation + "'");
        }
        if (!isUpsert) {
            return history(event, operation, decoded.isOpen(), headers);
        }
        DecodedValue row = change(event, operation, decoded.isOpen(), headers);
        DebeziumSource source = new DebeziumSource(event.struct("source"));
        return row.from(source.table(), source.position());
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        return inner.schemas(schema).stream()
                .<Supplier<ValueSchema>>map(event -> () -> (isUpsert ? ofRows : ofEvents).apply(event.get()))
                .toList();
    }

    private static DecodedValue withoutRow(Change.Kind kind) {
        return new DecodedValue(null, null, true, new Change(kind, null, Set.of()));
    }

    private DecodedValue change(DebeziumFields event, String operation, boolean isOpen, Headers headers) {
        if (operation.equals("t") || operation.equals("m")) {
            return withoutRow(operation.equals("t") ? Change.Kind.TRUNCATE : Change.Kind.NONE);
        }
        Map<?, ?> before = event.get("before") instanceof Map<?, ?> fields ? fields : null;
        if (operation.equals("d")) {
            return before == null
                    ? withoutRow(Change.Kind.DELETE)
                    : new DecodedValue(
                            before, rowSchema(event), isOpen, new Change(Change.Kind.DELETE, before, Set.of()));
        }
        Map<?, ?> after = row(event.get("after"));
        if (after == null) {
            throw RecordErrors.because("The change event does not contain the row after the change"
                    + (event.get("updateDescription") == null && event.get("patch") == null
                            ? ""
                            : "; set the MongoDB connector's capture.mode to change_streams_update_full"));
        }
        return updates.write(new DebeziumFields(after, rowSchema(event)), isOpen, operation, before, headers);
    }

    private static @Nullable Map<?, ?> row(@Nullable Object value) {
        if (value instanceof String document) {
            // Protobuf has an empty string for null.
            return document.isEmpty() ? null : Map.of(DOCUMENT, document);
        }
        return value instanceof Map<?, ?> fields ? fields : null;
    }

    private @Nullable ValueSchema rowSchema(DebeziumFields event) {
        ValueSchema schema = event.schema();
        return schema == null ? null : ofRows.apply(schema);
    }

    private static ValueSchema ofRow(ValueSchema event) {
        NestedField after = DebeziumFields.field(event, "after");
        if (after == null) {
            return new ValueSchema(StructType.of(), event.sources());
        }
        return after.type().isStructType()
                ? new ValueSchema(after.type(), event.sources())
                : new ValueSchema(
                        StructType.of(
                                NestedField.optional(DebeziumColumns.EVENT_ID - 1, DOCUMENT, Types.StringType.get())),
                        event.sources());
    }

    private DecodedValue history(DebeziumFields event, String operation, boolean isOpen, Headers headers) {
        Map<?, ?> row = row(event.get(operation.equals("d") ? "before" : "after"));
        boolean isWhole = keepsEvent || operation.equals("m");
        if (row == null && !keepsEvent && Set.of("c", "r", "u").contains(operation)) {
            throw RecordErrors.because("The change event does not contain the row after the change");
        }
        DebeziumFields fields = new DebeziumFields(row == null ? Map.of() : row, rowSchema(event));
        Map<String, @Nullable Object> values = keepsEvent
                ? columns.values(fields, DebeziumUpdates.unchanged(fields.values(), operation, headers))
                : columns.values(fields.values());
        values.put(OPERATION.name(), operation);
        if (keepsEvent) {
            values.put(SOURCE_TIME.name(), new DebeziumSource(event.struct("source")).time());
        }
        if (isWhole) {
            Map<Object, @Nullable Object> rest = new LinkedHashMap<>();
            event.values().forEach(rest::put);
            rest.remove(event.keyOf("after"));
            rest.remove(event.keyOf("op"));
            values.put(EVENT, rest.isEmpty() ? null : rest);
        }
        ValueSchema schema = event.schema();
        return new DecodedValue(
                values,
                schema != null ? ofEvents.apply(schema) : keepsEvent ? OF_SCHEMALESS : null,
                isOpen,
                Change.WRITE);
    }

    private ValueSchema ofEvent(ValueSchema event) {
        List<NestedField> added =
                new ArrayList<>(keepsEvent ? List.of(OPERATION, SOURCE_TIME, UNCHANGED) : List.of(OPERATION));
        List<NestedField> rest = DebeziumColumns.fields(event).stream()
                .filter(field -> !field.name().equals("after") && !field.name().equals("op"))
                .toList();
        if (!rest.isEmpty() && (keepsEvent || DebeziumFields.field(event, "message") != null)) {
            added.add(NestedField.optional(DebeziumColumns.EVENT_ID, EVENT, StructType.of(rest)));
        }
        return columns.schema(ofRows.apply(event), added);
    }
}
