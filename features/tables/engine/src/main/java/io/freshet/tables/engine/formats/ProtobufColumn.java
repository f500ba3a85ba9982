// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ColumnLimits.Counter;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/** The column type of a Protobuf field, and the conversion of what the library returns for that field. */
record ProtobufColumn(Type type, Reader reader) {
    interface Reader {
        @Nullable
        Object read(Object value, Counter counter);
    }

    /** For a value without parts. */
    static ProtobufColumn of(Type type, Function<Object, @Nullable Object> conversion) {
        return new ProtobufColumn(type, (value, counter) -> conversion.apply(value));
    }

    @Nullable
    Object read(Object value, Counter counter) {
        return reader.read(value, counter);
    }

    /** Converts to a logical type of Kafka Connect. Returns this column if the name does not apply to it. */
    ProtobufColumn asLogical(String name, Map<String, String> parameters) {
        return ConnectTypes.find(name, parameters, type)
                .map(logical -> new ProtobufColumn(logical.type(), (value, counter) -> {
                    Object physical = read(value, counter);
                    return physical == null ? null : logical.convert(physical);
                }))
                .orElse(this);
    }
}
