// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types.NestedField;

/** Recognizes the JSON objects whose keys are data, such as IDs, and would each get a column. */
public final class DataKeys {
    /** The number of columns up to which an object whose values are all of one kind gets new fields. */
    static final int MAX_COLUMNS = 200;

    /** A few large objects side by side are ordinary fields. */
    private static final int MIN_KEYS = 20;

    /** Numbers, dates and IP addresses; UUIDs and hashes; email addresses. */
    private static final Pattern DATA =
            Pattern.compile("\\d[\\d:./TZ +-]*+|\\p{XDigit}{8}[\\p{XDigit}-]{8,}+|[^@\\s]++@[^@\\s.]++\\.\\S++");

    private DataKeys() {}

    /** Whether the first object of a field makes its column a map. */
    static boolean isMap(Map<?, ?> object) {
        if (object.size() > MAX_COLUMNS
                && object.values().stream()
                                .filter(Objects::nonNull)
                                .map(DataKeys::kindOf)
                                .distinct()
                                .count()
                        == 1) {
            return true;
        }
        return object.keySet().stream()
                .allMatch(key -> DATA.matcher(key.toString()).matches());
    }

    /** Whether a key is data, and not the name of a field. */
    public static boolean isOne(String key) {
        return DATA.matcher(key).matches();
    }

    private static Object kindOf(Object value) {
        return value instanceof Number ? Number.class : value.getClass();
    }

    /** Whether a nested struct with these columns gets no more of them. */
    static boolean isFull(List<NestedField> columns) {
        return columns.size() >= MIN_KEYS
                && columns.stream()
                                .map(column -> kindOf(column.type()))
                                .distinct()
                                .count()
                        == 1
                && columns.stream()
                                .mapToInt(column -> ColumnLimits.count(column.type()))
                                .sum()
                        >= MAX_COLUMNS;
    }

    private static TypeID kindOf(Type type) {
        return Widening.isNumeric(type.typeId()) ? TypeID.DOUBLE : type.typeId();
    }
}
