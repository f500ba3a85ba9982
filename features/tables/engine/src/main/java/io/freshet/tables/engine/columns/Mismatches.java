// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The fields that have values in the column for {@link ExactValues} instead of their own columns, with the kind of these values. A path passes
 * through lists and maps, as in {@link DeclaredTypes}. The fields of a nested object that have no column share one entry, because their
 * names may be data.
 */
public record Mismatches(Map<String, ValueKind> byPath) {
    public static final Mismatches NONE = new Mismatches(Map.of());

    /** Follows the path of an object, for its fields without columns. */
    public static final String OTHER_FIELDS = ".*";

    // These bound the table property. A rewrite starts a new list.
    private static final int MAX_PATHS = 100;
    private static final int MAX_PATH_LENGTH = 1000;

    /** Whether further fields may have mismatches that are not listed. */
    public boolean isFull() {
        return byPath.size() >= MAX_PATHS;
    }

    /** This object if nothing changes. */
    Mismatches with(String fieldPath, ValueKind kind) {
        String path = fieldPath.length() <= MAX_PATH_LENGTH && Text.isWhole(fieldPath) ? fieldPath : "";
        ValueKind known = byPath.get(path);
        if (known == null ? isFull() : known.and(kind) == known) {
            return this;
        }
        Map<String, ValueKind> all = new TreeMap<>(byPath);
        all.merge(path, kind, ValueKind::and);
        return new Mismatches(all);
    }

    /** Without the entries that have only numbers, among those of {@code paths}. */
    public Mismatches withoutNumbers(Set<String> paths) {
        Map<String, ValueKind> all = new TreeMap<>(byPath);
        all.entrySet()
                .removeIf(entry ->
                        paths.contains(entry.getKey()) && entry.getValue().isNumber());
        return new Mismatches(all);
    }
}
