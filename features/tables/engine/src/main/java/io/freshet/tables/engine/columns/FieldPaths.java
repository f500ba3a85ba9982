// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;

/** The paths by which settings refer to fields. They pass through lists and maps without a step of their own. */
public final class FieldPaths {
    /** The path of a column that no field fills, such as {@code _exact}. */
    public static final String NO_FIELD = "";

    private FieldPaths() {}

    /** By column ID. It omits {@code _kafka}, and the columns within those that no field fills. */
    public static Map<Integer, String> of(Schema schema, ColumnAliases names) {
        Map<Integer, String> paths = new TreeMap<>();
        schema.columns().stream()
                .filter(column -> !column.name().equals(ColumnNames.KAFKA))
                .forEach(column -> add(column, "", names, paths));
        return paths;
    }

    private static void add(NestedField column, String parent, ColumnAliases names, Map<Integer, String> paths) {
        String field = names.fieldOf(column);
        if (column.fieldId() == names.exactColumn() || (field.startsWith("#") && !field.equals(column.name()))) {
            paths.put(column.fieldId(), NO_FIELD);
            return;
        }
        String path = RecordErrors.path(parent, field);
        paths.put(column.fieldId(), path);
        Type content = column.type();
        while (content.isListType() || content.isMapType()) {
            content = content.asNestedType().fields().getLast().type();
        }
        if (content.isStructType()) {
            content.asStructType().fields().forEach(inner -> add(inner, path, names, paths));
        }
    }

    /** Whether the field at {@code path} is {@code parent} or belongs to it. */
    public static boolean isWithin(String path, String parent) {
        return path.startsWith(parent) && (path.length() == parent.length() || path.charAt(parent.length()) == '.');
    }

    /** The most similar of other paths. */
    public static Optional<String> nearest(String path, Collection<String> paths) {
        String wanted = path.toLowerCase(Locale.ROOT);
        return paths.stream()
                .filter(other -> !other.equals(path) && !other.equals(NO_FIELD))
                .min(Comparator.comparingInt(other ->
                        other.endsWith("." + path) ? 1 : EditDistance.between(wanted, other.toLowerCase(Locale.ROOT))));
    }

    /** Whether one of the fields is or contains the other. */
    public static boolean overlap(String one, String other) {
        return isWithin(one, other) || isWithin(other, one);
    }
}
