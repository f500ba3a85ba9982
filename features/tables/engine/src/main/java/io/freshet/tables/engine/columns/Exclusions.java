// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Collection;
import java.util.List;
import org.apache.iceberg.Table;

/** The value of {@value #SETTING}. Table properties keep it, so that repairs without the topic's settings exclude the same fields. */
public final class Exclusions {
    public static final String SETTING = "table.exclude.fields";
    public static final String PROPERTY = "freshet.excluded-fields";

    /** The excluded paths that a record has had. Without a column, nothing else distinguishes them from misspelled ones. */
    public static final String FOUND_PROPERTY = "freshet.excluded-fields-found";

    public static final String HEADERS = ColumnNames.KAFKA + ".headers";

    private Exclusions() {}

    /** The paths that the table was last published with. */
    public static List<String> of(Table table) {
        return read(table, PROPERTY);
    }

    /** See {@link #FOUND_PROPERTY}. */
    public static List<String> found(Table table) {
        return read(table, FOUND_PROPERTY);
    }

    /** The value of either property. */
    public static String text(Collection<String> paths) {
        return String.join(",", paths);
    }

    private static List<String> read(Table table, String property) {
        String text = table.properties().getOrDefault(property, "");
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }
}
