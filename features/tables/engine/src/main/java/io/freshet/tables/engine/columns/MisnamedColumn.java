// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * A column that has the ID of a column {@code NAME_old} that a rewrite by release 0.5.0 or earlier dropped. It has inherited that column's
 * entry in the {@link ColumnAliases}, so its own field does not find it.
 *
 * @param name its full name, with dots
 * @param substitute the sibling that was added for the field instead; null if there is none
 */
public record MisnamedColumn(
        NestedField column, String name, @Nullable NestedField substitute) {
    /** The field of a column whose own field continues to fill the substitute. */
    private static final String NO_FIELD = "#no field";

    /** Reads only the table's metadata. */
    public static List<MisnamedColumn> in(Table table) {
        Schema schema = table.schema();
        ColumnAliases names = ColumnAliases.of(table);
        List<MisnamedColumn> found = new ArrayList<>();
        for (int id : new TreeMap<>(names.fields()).keySet()) {
            NestedField column = schema.findField(id);
            if (column != null && names.hasOldValues(column)) {
                Integer parent = TypeUtil.indexParents(schema.asStruct()).get(id);
                List<NestedField> siblings = parent == null
                        ? schema.columns()
                        : schema.findType(parent).asNestedType().fields();
                String replaced = names.fieldOf(column).substring(ColumnAliases.OLD_VALUES.length());
                if (!hadOldName(table, id, replaced)
                        || wasAddedLater(table, id, StructType.of(siblings).field(replaced))) {
                    found.add(new MisnamedColumn(
                            column, schema.findColumnName(id), substitute(table, column, siblings, names)));
                }
            }
        }
        return found;
    }

    /** Another engine may have renamed the column since. */
    private static boolean hadOldName(Table table, int id, String replaced) {
        Pattern old = Pattern.compile(Pattern.quote(replaced) + "_old\\d*");
        return table.schemas().values().stream()
                .map(schema -> schema.findField(id))
                .anyMatch(column -> column != null && old.matcher(column.name()).matches());
    }

    /** A field may itself be named {@code NAME_old}. The dropped column had the ID after those of {@code replaced}. */
    private static boolean wasAddedLater(Table table, int id, @Nullable NestedField replaced) {
        return replaced != null
                && TypeUtil.indexById(StructType.of(replaced)).containsKey(id - 1)
                && table.schemas().values().stream().anyMatch(schema -> schema.highestFieldId() == id - 1);
    }

    private static @Nullable NestedField substitute(
            Table table, NestedField column, List<NestedField> siblings, ColumnAliases names) {
        boolean isLowercase = ColumnRules.of(table, false).isLowercase();
        return siblings.stream()
                .filter(other -> other.fieldId() > column.fieldId())
                .filter(other -> !names.fieldOf(other).equals(other.name()))
                .filter(other ->
                        ColumnNames.preferred(names.fieldOf(other), isLowercase).equals(column.name()))
                .findFirst()
                .orElse(null);
    }

    /** Whether the substitute can take its place, provided that it has no values, without undoing what another engine did. */
    public boolean isReplaceable(Table table) {
        Set<Integer> ids = TypeUtil.indexById(StructType.of(column)).keySet();
        return substitute != null
                && substitute.name().matches(Pattern.quote(column.name()) + "_\\d+")
                && covers(substitute, column)
                && table.specs().values().stream()
                        .flatMap(spec -> spec.fields().stream())
                        .noneMatch(field -> ids.contains(field.sourceId()))
                && table.sortOrders().values().stream()
                        .flatMap(order -> order.fields().stream())
                        .noneMatch(field -> ids.contains(field.sourceId()));
    }

    /** Whether {@code other} has the type or a wider one, the description and the fields of {@code column}. */
    private static boolean covers(@Nullable NestedField other, NestedField column) {
        if (other == null || (column.doc() != null && !column.doc().equals(other.doc()))) {
            return false;
        }
        Type type = column.type();
        if (!type.isNestedType()) {
            return type.equals(other.type())
                    || (other.type().isPrimitiveType()
                            && TypeUtil.isPromotionAllowed(type, other.type().asPrimitiveType()));
        }
        if (type.typeId() != other.type().typeId()) {
            return false;
        }
        StructType others = StructType.of(other.type().asNestedType().fields());
        return type.asNestedType().fields().stream().allMatch(field -> covers(others.field(field.name()), field));
    }

    /**
     * Gives all misnamed columns to their fields, and removes the names of columns that the table does not have.
     *
     * @param replaced the IDs of those that are dropped, so that their substitutes get their names
     */
    public static void repairAll(Transaction transaction, Set<Integer> replaced) {
        ColumnAliases names = ColumnAliases.of(transaction.table());
        Map<Integer, String> fields = new TreeMap<>(names.fields());
        for (MisnamedColumn misnamed : in(transaction.table())) {
            int id = misnamed.column.fieldId();
            if (misnamed.substitute == null) {
                fields.remove(id);
            } else if (replaced.contains(id)) {
                misnamed.replace(transaction);
                fields.remove(misnamed.substitute.fieldId(), misnamed.column.name());
            } else {
                fields.put(id, NO_FIELD);
            }
        }
        Schema schema = transaction.table().schema();
        UpdateProperties update = transaction.updateProperties();
        new ColumnAliases(names.byColumn(), fields, names.exactColumn(), names.mismatches())
                .retaining(id -> schema.findField(id) != null)
                .properties()
                .forEach(update::set);
        update.commit();
    }

    private void replace(Transaction transaction) {
        Schema schema = transaction.table().schema();
        transaction
                .updateSchema()
                .deleteColumn(schema.findColumnName(column.fieldId()))
                .renameColumn(
                        schema.findColumnName(Objects.requireNonNull(substitute).fieldId()), column.name())
                .commit();
    }
}
