// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;

/**
 * The IDs of the string columns, list elements and map values of a table whose rows may have JSON text, in which strings have quotes.
 *
 * @param declared as {@code json} now
 * @param mixed those for which that has changed since the last rewrite, so that some rows have JSON text and others plain text
 */
public record JsonColumns(Set<Integer> declared, Set<Integer> mixed) {
    public static final String MIXED_PROPERTY = "freshet.mixed-json-columns";

    public static JsonColumns of(Table table) {
        return new JsonColumns(DeclaredTypes.of(table).jsonColumns(table), mixedIn(table));
    }

    private static Set<Integer> mixedIn(Table table) {
        return Stream.of(table.properties().getOrDefault(MIXED_PROPERTY, "").split(","))
                .filter(id -> id.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The table properties that replace the table's declarations by {@code next}. */
    public static Map<String, String> redeclare(Table table, DeclaredTypes next) {
        Set<Integer> before;
        try {
            before = of(table).declared();
        } catch (FreshetException e) {
            before = Set.of(); // the setting replaces an invalid property
        }
        Set<Integer> after = next.jsonColumns(table);
        Set<Integer> mixed = mixedIn(table);
        for (int id : Stream.concat(before.stream(), after.stream()).toList()) {
            if (before.contains(id) != after.contains(id)) {
                mixed.add(id);
            }
        }
        Map<String, String> properties = new HashMap<>(Map.of(DeclaredTypes.PROPERTY, next.text()));
        if (!mixed.isEmpty()) {
            properties.put(MIXED_PROPERTY, mixed.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return properties;
    }

    public boolean mayHaveJson(int id) {
        return declared.contains(id) || mixed.contains(id);
    }
}
