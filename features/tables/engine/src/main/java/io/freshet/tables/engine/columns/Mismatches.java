// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The fields that have values in the column for {@link ExactValues} instead of their own columns, with the kind of these values. A path passes
 * through lists and maps, as in {@link DeclaredTypes}. The fields of a nested object that have no column share one entry, because their
 * names may be data.
 *
 * @param numbers the kind of only the numbers among them, for which a column may be widened
 */
public record Mismatches(Map<String, ValueKind> byPath, Map<String, ValueKind> numbers) {
    public static final Mismatches NONE = new Mismatches(Map.of(), Map.of());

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
        if (isFull() && !byPath.containsKey(path)) {
            return this;
        }
        Mismatches next =
                new Mismatches(with(byPath, path, kind), kind.isNumber() ? with(numbers, path, kind) : numbers);
        return next.equals(this) ? this : next;
    }

    private static Map<String, ValueKind> with(Map<String, ValueKind> kinds, String path, ValueKind kind) {
        ValueKind known = kinds.get(path);
        if (known != null && known.and(kind) == known) {
            return kinds;
        }
        Map<String, ValueKind> all = new TreeMap<>(kinds);
        all.merge(path, kind, ValueKind::and);
        return all;
    }

    /** Without the numbers of {@code paths}. */
    public Mismatches withoutNumbers(Set<String> paths) {
        Map<String, ValueKind> all = new TreeMap<>(byPath);
        all.entrySet()
                .removeIf(entry ->
                        paths.contains(entry.getKey()) && entry.getValue().isNumber());
        Map<String, ValueKind> others = new TreeMap<>(numbers);
        others.keySet().removeAll(paths);
        return new Mismatches(all, others);
    }
}
