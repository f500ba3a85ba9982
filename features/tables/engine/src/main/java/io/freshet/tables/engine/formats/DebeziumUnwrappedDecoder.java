// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static io.freshet.tables.engine.formats.DebeziumColumns.UNCHANGED;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.ValueSchema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The output of Debezium's transformation ExtractNewRecordState: the value is the row. A delete is a tombstone, or the old row with
 * {@code __deleted} or {@code __op}. Fields that the transformation added become columns like the others.
 */
final class DebeziumUnwrappedDecoder implements Decoder {
    private static final String OPERATION = "__op";

    private final Decoder inner;
    private final boolean isUpsert;
    private final DebeziumUpdates updates = new DebeziumUpdates();
    private final DebeziumColumns columns = new DebeziumColumns(Set.of(UNCHANGED.name()));
    private final UnaryOperator<ValueSchema> ofRows =
            DebeziumColumns.cached(row -> columns.schema(row, List.of(UNCHANGED)));

    DebeziumUnwrappedDecoder(Decoder inner, boolean isUpsert) {
        this.inner = inner;
        this.isUpsert = isUpsert;
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        return decode(bytes, new RecordHeaders());
    }

    @Override
    public DecodedValue decode(byte[] bytes, Headers headers) {
        DecodedValue decoded = inner.decode(bytes, headers);
        if (!(decoded.value() instanceof Map<?, ?> values)) {
            return decoded;
        }
        ValueSchema schema = decoded.schema();
        DebeziumFields row = new DebeziumFields(values, schema);
        Object operation = operation(row, headers);
        if (!isUpsert) {
            return new DecodedValue(
                    columns.values(row, DebeziumUpdates.unchanged(values, operation, headers)),
                    schema == null ? null : ofRows.apply(schema),
                    decoded.isOpen(),
                    Change.WRITE);
        }
        DecodedValue change = "d".equals(operation) || "true".equalsIgnoreCase(String.valueOf(row.get("__deleted")))
                ? new DecodedValue(values, schema, decoded.isOpen(), Change.DELETE)
                : updates.write(row, decoded.isOpen(), operation, null, headers);
        return change.from("", Change.NO_POSITION);
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        return inner.schemas(schema).stream()
                .<Supplier<ValueSchema>>map(row -> () -> isUpsert ? row.get() : ofRows.apply(row.get()))
                .toList();
    }

    /** From {@code add.fields=op} or {@code add.headers=op}. */
    private static @Nullable Object operation(DebeziumFields row, Headers headers) {
        Object field = row.get(OPERATION);
        Header header = headers.lastHeader(OPERATION);
        return field != null || header == null || header.value() == null
                ? field
                : new String(header.value(), StandardCharsets.UTF_8);
    }
}
