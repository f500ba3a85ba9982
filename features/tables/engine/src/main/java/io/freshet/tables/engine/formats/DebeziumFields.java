// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import java.util.Map;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Finds the fields of a decoded struct by name. The keys of the decoded map can differ from the names, as they do for Protobuf. */
record DebeziumFields(Map<?, ?> values, @Nullable ValueSchema schema) {
    /** The key of a field in {@link #values}. */
    String keyOf(String name) {
        NestedField field = field(schema, name);
        ValueSchema.Source source =
                field == null || schema == null ? null : schema.sources().get(field.fieldId());
        return source == null ? name : source.name();
    }

    @Nullable
    Object get(String name) {
        return values.get(keyOf(name));
    }

    /** Has no fields if the field is not a struct. */
    DebeziumFields struct(String name) {
        NestedField field = field(schema, name);
        return new DebeziumFields(
                get(name) instanceof Map<?, ?> struct ? struct : Map.of(),
                field == null || schema == null ? null : new ValueSchema(field.type(), schema.sources()));
    }

    static @Nullable NestedField field(@Nullable ValueSchema schema, String name) {
        Type type = schema == null ? null : schema.type();
        return type == null || !type.isStructType() ? null : type.asStructType().field(name);
    }
}
