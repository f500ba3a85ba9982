// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/**
 * Finds columns whose values hardly repeat, such as ids and addresses. Parquet would build a dictionary for each, which takes a third of a
 * writer's CPU and makes the file no smaller.
 */
final class PlainColumns {
    /** A smaller sample is not representative. */
    private static final int MIN_ROWS = 200;

    /** Of 500 values out of 25,000 equally likely ones, this share is different. */
    private static final double MIN_DISTINCT_SHARE = 0.99;

    private PlainColumns() {}

    /** Full names of such columns, judged by {@code sample}. Those in lists and maps are not looked at. */
    static Set<String> of(Schema schema, List<Record> sample) {
        Set<String> names = new HashSet<>();
        collect(schema, schema.asStruct(), sample, names);
        return names;
    }

    private static void collect(Schema schema, StructType struct, List<?> rows, Set<String> names) {
        for (int i = 0; i < struct.fields().size(); i++) {
            NestedField field = struct.fields().get(i);
            List<Object> values = valuesAt(i, rows);
            if (values.size() < MIN_ROWS) {
                continue;
            }
            if (field.type().isStructType()) {
                collect(schema, field.type().asStructType(), values, names);
            } else if (field.type().isPrimitiveType() && areDistinct(values)) {
                names.add(Objects.requireNonNull(schema.findColumnName(field.fieldId())));
            }
        }
    }

    private static List<Object> valuesAt(int position, List<?> rows) {
        List<Object> values = new ArrayList<>(rows.size());
        for (Object row : rows) {
            Object value = ((Record) row).get(position);
            if (value != null) {
                values.add(value instanceof byte[] fixed ? ByteBuffer.wrap(fixed) : value);
            }
        }
        return values;
    }

    private static boolean areDistinct(List<Object> values) {
        return new HashSet<>(values).size() >= MIN_DISTINCT_SHARE * values.size();
    }
}
