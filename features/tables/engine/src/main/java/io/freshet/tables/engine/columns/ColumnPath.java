// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import org.apache.iceberg.types.Type;

/**
 * Where a column is in a row.
 *
 * @param path of field names, as users write it
 * @param fullName in Iceberg, with the steps element, key and value
 * @param shortName Iceberg's second name, which omits the step to a struct in a list or map
 * @param depth 0 for the row
 */
record ColumnPath(String path, String fullName, String shortName, int depth, DeclaredTypes declared) {
    static ColumnPath ofRow(DeclaredTypes declared) {
        return new ColumnPath("", "", "", 0, declared);
    }

    ColumnPath field(String field, String column) {
        return new ColumnPath(
                RecordErrors.path(path, field),
                RecordErrors.path(fullName, column),
                RecordErrors.path(shortName, column),
                depth + 1,
                declared.at(field));
    }

    /** @param step element, key or value, which has the type {@code type} */
    ColumnPath inner(String step, Type type) {
        return new ColumnPath(
                path,
                fullName + "." + step,
                type.isStructType() ? shortName : shortName + "." + step,
                depth + 1,
                declared.type() == null ? declared : DeclaredTypes.NONE);
    }
}
