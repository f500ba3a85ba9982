// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;

/**
 * The names of the key columns of an upsert table, which a table property stores. {@link RowKeys} finds their columns.
 *
 * @param names none if rows are only added
 */
public record KeyColumns(List<String> names) {
    static final String PROPERTY = "freshet.key-columns";

    /** For each key column, its own name, or the nearest one in the first record that lacked it. */
    public static final String NEAREST_PROPERTY = "freshet.nearest-key-columns";

    /** See {@link #NEAREST_PROPERTY}; empty if no record has lacked a key column. */
    public static List<String> nearest(Table table) {
        String names = table.properties().getOrDefault(NEAREST_PROPERTY, "");
        return names.isEmpty() ? List.of() : Arrays.asList(names.split(","));
    }

    public static KeyColumns of(Table table) {
        String names = table.properties().getOrDefault(PROPERTY, "");
        return new KeyColumns(names.isEmpty() ? List.of() : Arrays.asList(names.split(",")));
    }

    /** @param names empty: the record's key is the column */
    public static KeyColumns wanted(List<String> names, ColumnFormat value) {
        return new KeyColumns(names.isEmpty() ? List.of(RowLayout.keyName(value)) : names);
    }

    /** What {@link #of} reads. */
    public Map<String, String> properties() {
        return names.isEmpty() ? Map.of() : Map.of(PROPERTY, String.join(",", names));
    }

    public boolean isPresent() {
        return !names.isEmpty();
    }
}
