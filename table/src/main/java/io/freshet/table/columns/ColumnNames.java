// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Types.NestedField;

/** Which names new columns may have, so that every engine can read the table. */
final class ColumnNames {
    private ColumnNames() {}

    /** Errors: INVALID if {@code name} cannot stand beside {@code columns}. */
    static void requireUsable(String name, List<NestedField> columns, String parent) {
        String path = Unfit.path(parent, name);
        if (name.isEmpty()) {
            throw Unfit.field(path, "has an empty name");
        }
        Text.requireWhole(name, path);
        if (parent.isEmpty() && MetadataColumns.isMetadataColumn(name)) {
            throw Unfit.field(path, "has a name that is reserved by Iceberg");
        }
        Map<String, String> taken = new HashMap<>();
        columns.forEach(column -> taken.put(common(column.name()), column.name()));
        String other = taken.get(common(name));
        if (other != null) {
            throw Unfit.field(path, "and the column " + other + " have names that query engines cannot distinguish");
        }
    }

    /** Most engines do not tell upper from lower case, and Parquet knows a name by this form. */
    private static String common(String name) {
        return AvroSchemaUtil.makeCompatibleName(name).toLowerCase(Locale.ROOT);
    }
}
