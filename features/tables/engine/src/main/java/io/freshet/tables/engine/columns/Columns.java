// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/** The columns of a table, and the fields that they belong to. Columns that the table does not have yet have negative ids. */
public record Columns(StructType row, ColumnAliases names) {
    /** Whether a top-level column is Freshet's own, so that no field of a value may fill it. */
    boolean isOwn(NestedField column) {
        return column.name().equals(ColumnNames.KAFKA)
                || column.name().equals(ColumnNames.KEY)
                || column.fieldId() == names.exactColumn();
    }
}
