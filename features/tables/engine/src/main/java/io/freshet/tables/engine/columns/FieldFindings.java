// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What filling one record has found out about the columns of its fields, by the paths of {@link Mismatches}. Used by one thread. */
public final class FieldFindings {
    private final Map<String, ValueKind> mismatches = new LinkedHashMap<>();
    private final Map<String, ValueKind> numbers = new LinkedHashMap<>();
    private final Map<String, ValueKind> widerNumbers = new LinkedHashMap<>();

    void mismatch(String path, ValueKind kind) {
        (kind.isNumber() ? numbers : mismatches).merge(path, kind, ValueKind::and);
    }

    void widerNumber(String path, ValueKind kind) {
        widerNumbers.merge(path, kind, ValueKind::and);
    }

    /** The numbers that would have given a new column a wider type than the table has. They may still fit, as 5.0 does. */
    public Map<String, ValueKind> widerNumbers() {
        return widerNumbers;
    }

    /** {@code columns} with the mismatches; the same object if they are known. */
    public Columns addTo(Columns columns) {
        Mismatches known = columns.names().mismatches();
        Mismatches all = known;
        for (Map<String, ValueKind> kinds : List.of(mismatches, numbers)) {
            for (Map.Entry<String, ValueKind> one : kinds.entrySet()) {
                all = all.with(one.getKey(), one.getValue());
            }
        }
        return all.equals(known)
                ? columns
                : new Columns(columns.row(), columns.names().with(all));
    }

    public boolean isEmpty() {
        return mismatches.isEmpty() && numbers.isEmpty() && widerNumbers.isEmpty();
    }

    void clear() {
        mismatches.clear();
        numbers.clear();
        widerNumbers.clear();
    }
}
