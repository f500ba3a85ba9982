// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Finds the columns of one struct for the {@link NumberedField}s of one message. A field keeps the column that it has. Otherwise it
 * takes that of its number in the same message, or else shares that of its name with other messages, provided that the types agree.
 */
public final class NumberedColumns {
    /** Above the ids of the fields of a schema, which the limit of columns bounds. */
    private static final int TYPE_ID = 1_000_000;

    private final List<Column> columns = new ArrayList<>();
    private final Map<Integer, Match> matches = new HashMap<>();
    private final Set<Integer> taken = new HashSet<>();
    private final boolean mayRename;

    /**
     * @param position of the column in its struct; -1 if the field needs a new one
     * @param mayRename false if other messages fill the column too, since its name must also describe their values
     */
    record Match(int position, boolean mayRename) {}

    /** @param keys all other names, including the bare numbers such as {@code #3} that earlier releases stored */
    private record Column(int position, Type type, String field, Set<String> keys, List<NumberedField> owners) {
        boolean isOnlyOf(NumberedField wanted) {
            return owners.stream().allMatch(wanted::hasSameMessage);
        }

        /** Whether someone else has added it. */
        boolean isUnused() {
            return owners.isEmpty() && keys.stream().noneMatch(key -> key.startsWith("#"));
        }
    }

    private NumberedColumns(boolean mayRename) {
        this.mayRename = mayRename;
    }

    private static boolean isNumbered(String key) {
        return key.equals(NumberedField.TYPE_KEY) || NumberedField.parse(key) != null;
    }

    /**
     * The columns of the wanted fields that have numbers, by their ids.
     *
     * @param hasChosenType whether the settings determine the type of a wanted field's column
     */
    static Map<Integer, Match> match(
            List<NestedField> have,
            Predicate<NestedField> isCandidate,
            ColumnAliases names,
            List<NestedField> wanted,
            Map<Integer, Source> sources,
            Predicate<NestedField> hasChosenType) {
        Map<NestedField, String> keys = new LinkedHashMap<>();
        boolean mayRename = true;
        for (NestedField field : wanted) {
            Source source = sources.get(field.fieldId());
            if (source != null && !source.name().equals(field.name()) && isNumbered(source.name())) {
                keys.put(field, source.name());
                mayRename &= source.mayRename();
            }
        }
        if (keys.isEmpty()) {
            return Map.of();
        }
        NumberedColumns found = new NumberedColumns(mayRename);
        for (int i = 0; i < have.size(); i++) {
            NestedField column = have.get(i);
            if (isCandidate.test(column)) {
                Set<String> own = names.of(column.fieldId());
                found.columns.add(new Column(i, column.type(), names.fieldOf(column), own, owners(own)));
            }
        }
        BiPredicate<Column, NestedField> fits =
                (column, field) -> hasChosenType.test(field) || agree(column.type(), field.type());
        keys.forEach(
                (field, key) -> found.take(field, null, column -> column.keys().contains(key)));
        keys.forEach((field, key) -> found.takeByNumber(field, NumberedField.parse(key), fits));
        keys.forEach((field, key) -> found.takeByName(field, fits));
        keys.keySet().forEach(field -> found.matches.putIfAbsent(field.fieldId(), new Match(-1, false)));
        return found.matches;
    }

    private void takeByNumber(
            NestedField field, @Nullable NumberedField wanted, BiPredicate<Column, NestedField> fits) {
        if (wanted == null) {
            return;
        }
        take(
                field,
                mayRename ? wanted : null,
                column -> column.owners().stream()
                                .anyMatch(owner -> owner.number() == wanted.number() && owner.hasSameMessage(wanted))
                        && fits.test(column, field));
        // A bare number does not identify its message, so the field must also have a name that the column has or had.
        String number = "#" + wanted.number();
        take(
                field,
                null,
                column -> column.keys().contains(number)
                        && column.isOnlyOf(wanted)
                        && (column.field().equals(wanted.name())
                                || column.keys().contains(wanted.name()))
                        && (fits.test(column, field) || Widening.ofExisting(column.type(), field.type()) != null));
    }

    private void takeByName(NestedField field, BiPredicate<Column, NestedField> fits) {
        take(
                field,
                null,
                column -> column.field().equals(field.name())
                        && (column.isUnused() || fits.test(column, field))
                        && (column.owners().isEmpty()
                                || column.owners().stream()
                                        .anyMatch(owner -> owner.name().equals(field.name()))));
    }

    /** @param renamer the field, if it may give the column its name */
    private void take(NestedField field, @Nullable NumberedField renamer, Predicate<Column> isWanted) {
        if (matches.containsKey(field.fieldId())) {
            return;
        }
        for (Column column : columns) {
            if (isWanted.test(column) && taken.add(column.position())) {
                matches.put(field.fieldId(), new Match(column.position(), renamer != null && column.isOnlyOf(renamer)));
                return;
            }
        }
    }

    /** Whether one column holds both types without converting values. The fields of structs are matched on their own. */
    private static boolean agree(Type have, Type want) {
        return switch (have.typeId()) {
            case STRUCT -> want.isStructType();
            case LIST ->
                want.isListType()
                        && agree(
                                have.asListType().elementType(),
                                want.asListType().elementType());
            case MAP ->
                want.isMapType()
                        && have.asMapType().keyType().equals(want.asMapType().keyType())
                        && agree(have.asMapType().valueType(), want.asMapType().valueType());
            case INTEGER, LONG -> want instanceof Types.IntegerType || want instanceof Types.LongType;
            case FLOAT, DOUBLE -> want instanceof Types.FloatType || want instanceof Types.DoubleType;
            case DECIMAL ->
                want instanceof Types.DecimalType other && other.scale() == ((Types.DecimalType) have).scale();
            default -> have.equals(want);
        };
    }

    private static List<NumberedField> owners(Set<String> keys) {
        return keys.stream().map(NumberedField::parse).filter(Objects::nonNull).toList();
    }

    /** {@code want} with the column for the message name, if the row also has columns of another message. */
    static RequiredColumns withTypeIfSeveral(Columns have, RequiredColumns want) {
        List<String> keys = want.columns().fields().stream()
                .map(field -> want.sources().get(field.fieldId()))
                .filter(Objects::nonNull)
                .map(Source::name)
                .toList();
        NumberedField own = keys.isEmpty() ? null : NumberedField.parse(keys.get(0));
        if (own == null
                || keys.contains(NumberedField.TYPE_KEY)
                || have.row().fields().stream()
                        .flatMap(column -> owners(have.names().of(column.fieldId())).stream())
                        .allMatch(own::hasSameMessage)) {
            return want;
        }
        ValueSchema typed = withType(want.columns(), want.sources());
        return new RequiredColumns(
                Objects.requireNonNull(typed.type()).asStructType(), typed.sources(), want.isInferred());
    }

    /** The schema of a message with the column for its name. */
    public static ValueSchema withType(StructType message, Map<Integer, Source> sources) {
        List<NestedField> fields = new ArrayList<>(message.fields());
        String name = NumberedField.TYPE_COLUMN;
        while (message.field(name) != null) {
            name += "_";
        }
        fields.add(NestedField.optional(TYPE_ID, name, Types.StringType.get()));
        Map<Integer, Source> all = new HashMap<>(sources);
        all.put(TYPE_ID, new Source(NumberedField.TYPE_KEY, Set.of()));
        return new ValueSchema(StructType.of(fields), all);
    }
}
