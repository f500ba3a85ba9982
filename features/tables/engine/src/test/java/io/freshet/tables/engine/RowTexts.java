// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.rows.RowPlace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;

/** The rows of a table of one partition in the order of their offsets, as texts that do not depend on the order of columns or map entries. */
final class RowTexts {
    private RowTexts() {}

    static List<String> of(Table table) throws IOException {
        Map<Long, String> rows = new TreeMap<>();
        try (CloseableIterable<Record> all = IcebergGenerics.read(table).build()) {
            all.forEach(row -> assertThat(rows.put(RowPlace.of(row).offset(), String.valueOf(sorted(row))))
                    .isNull());
        }
        return List.copyOf(rows.values());
    }

    private static @Nullable Object sorted(@Nullable Object value) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        if (value instanceof Record struct) {
            struct.struct().fields().forEach(field -> fields.put(field.name(), sorted(struct.getField(field.name()))));
            fields.values().removeIf(Objects::isNull);
            // Iceberg's reader adds the position to the rows of files that have position deletes.
            fields.keySet().removeAll(List.of("_kafka", "_pos"));
            return fields;
        }
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, one) -> fields.put(key.toString(), sorted(one)));
            return fields;
        }
        return value instanceof List<?> list
                ? list.stream().map(RowTexts::sorted).toList()
                : value;
    }
}
