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
record Place(String path, String fullName, String shortName, int depth, DeclaredTypes declared) {
    static Place ofRow(DeclaredTypes declared) {
        return new Place("", "", "", 0, declared);
    }

    Place field(String field, String column) {
        return new Place(
                Unfit.path(path, field),
                Unfit.path(fullName, column),
                Unfit.path(shortName, column),
                depth + 1,
                declared.at(field));
    }

    /** @param step element, key or value, which has the type {@code type} */
    Place inner(String step, Type type) {
        return new Place(
                path,
                fullName + "." + step,
                type.isStructType() ? shortName : shortName + "." + step,
                depth + 1,
                declared.type() == null ? declared : DeclaredTypes.NONE);
    }
}
