// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/**
 * Names new columns so that every engine can read the table. A column has the name of its field if that is free. Otherwise dots become
 * underscores, and it gets the first free suffix of _1, _2 and so on. Used for one merge.
 */
public final class ColumnNames {
    public static final String KAFKA = "_kafka";
    public static final String KEY = "_key";

    private static final String WHOLE_VALUE = "value";
    private static final Pattern UNUSUAL = Pattern.compile("[^a-z0-9_]");

    private final boolean isLowercase;

    /** The dotted names of all columns and the names of partition fields, in lower case. */
    private final Set<String> paths = new HashSet<>();

    private int count;

    ColumnNames(StructType row, ColumnRules rules) {
        isLowercase = rules.isLowercase();
        Map<String, Integer> ids = TypeUtil.indexByName(row);
        ids.keySet().forEach(path -> paths.add(lower(path)));
        rules.partitionNames().forEach(name -> paths.add(lower(name)));
        count = new HashSet<>(ids.values()).size();
    }

    /** The number of columns, including the added ones. */
    int count() {
        return count;
    }

    /** Notes a new column. */
    void add(ColumnPath place) {
        count++;
        paths.add(lower(place.fullName()));
        paths.add(lower(place.shortName()));
    }

    Siblings in(ColumnPath struct, List<NestedField> columns) {
        return new Siblings(struct, columns);
    }

    /** The name of a field's column if no other name is in its way. */
    static String preferred(String field, boolean isLowercase) {
        if (!isLowercase) {
            return field;
        }
        String name = UNUSUAL.matcher(lower(field)).replaceAll("_");
        return !name.isEmpty() && Character.isDigit(name.charAt(0)) ? "_" + name : name;
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Most engines ignore case, and Parquet stores a name in this form. */
    private static String common(String name) {
        return name.isEmpty() ? name : lower(AvroSchemaUtil.makeCompatibleName(name));
    }

    /** The names in one struct. */
    final class Siblings {
        private final ColumnPath struct;
        private final Set<String> taken = new HashSet<>();
        private final Map<String, Integer> suffixes = new HashMap<>();

        private Siblings(ColumnPath struct, List<NestedField> columns) {
            this.struct = struct;
            columns.forEach(column -> taken.add(common(column.name())));
            if (struct.depth() == 0) {
                taken.addAll(List.of(KAFKA, KEY, ExactValues.COLUMN));
            }
        }

        /** Frees the name of a column that is renamed. */
        void release(String column) {
            taken.remove(common(column));
            paths.remove(lower(RecordErrors.path(struct.fullName(), column)));
            paths.remove(lower(RecordErrors.path(struct.shortName(), column)));
        }

        /** Takes a name for the column of {@code field}. INVALID if the field's name cannot be stored. */
        String take(String field, Type type) {
            String path = RecordErrors.path(struct.path(), field);
            if (field.length() > ColumnLimits.MAX_NAME_LENGTH) {
                throw RecordErrors.field(
                        path,
                        "has a name of more than " + ColumnLimits.MAX_NAME_LENGTH
                                + " characters; keep its parent as a map or as JSON text with "
                                + DeclaredTypes.SETTING);
            }
            boolean isWhole =
                    path.equals(DeclaredTypes.WHOLE) && struct.declared().isWhole();
            String name = isWhole ? WHOLE_VALUE : preferred(Text.requireWhole(field, path), isLowercase);
            String stem = name.replace('.', '_');
            while (!isFree(name, type)) {
                name = stem + "_" + suffixes.merge(lower(stem), 1, Integer::sum);
            }
            taken.add(common(name));
            return name;
        }

        private boolean isFree(String name, Type type) {
            return !name.isEmpty()
                    && !taken.contains(common(name))
                    && !(struct.depth() == 0 && MetadataColumns.isMetadataColumn(lower(name)))
                    && isFree(struct.field(name, name), type);
        }

        /** The steps into lists and maps have fixed names, so the name above them has to give way. */
        private boolean isFree(ColumnPath place, Type type) {
            if (paths.contains(lower(place.fullName())) || paths.contains(lower(place.shortName()))) {
                return false;
            }
            return !(type.isListType() || type.isMapType())
                    || type.asNestedType().fields().stream()
                            .allMatch(inner -> isFree(place.inner(inner.name(), inner.type()), inner.type()));
        }
    }
}
