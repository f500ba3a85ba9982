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
