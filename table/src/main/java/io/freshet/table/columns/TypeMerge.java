// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import io.freshet.common.FreshetException;
import io.freshet.table.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.DecimalType;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Adds to columns what values need. Columns of the table keep their numbers; new ones have numbers below 0 until the table gives
 * them others, and only they may still become what Iceberg could not change later, such as a fraction instead of a whole number.
 */
public final class TypeMerge {
    /** Of a table, nested ones too. Names that are data, such as ids, would else fill it without an end. */
    static final int MAX_COLUMNS = 1000;

    static final int MAX_DECIMAL_DIGITS = 38;

    private int lastId;
    private final Set<String> times;
    private OtherNames names;
    private Map<Integer, Source> sources = Map.of();

    /**
     * @param names of the table's columns
     * @param times names of columns that hold times, also if values have them as text
     */
    public TypeMerge(OtherNames names, Set<String> times) {
        this.names = names;
        this.times = times;
    }

    /** Names of all columns, with those that {@link #merge} has found or made. */
    public OtherNames names() {
        return names;
    }

    /** {@code have} with all that {@code want} needs, or {@code have} itself. INVALID if both cannot be. */
    public StructType merge(StructType have, StructType want) {
        return merge(have, want, Map.of());
    }

    /** @param wantedSources see {@link ValueSchema} */
    public StructType merge(StructType have, StructType want, Map<Integer, Source> wantedSources) {
        OtherNames before = names;
        sources = wantedSources;
        try {
            StructType merged = merge(have, want, "");
            if (!merged.equals(have)) {
                requireReadable(merged);
            }
            return merged;
        } catch (FreshetException e) {
            names = before;
            throw e;
        }
    }

    private static void requireReadable(StructType merged) {
        int columns;
        try {
            columns = TypeUtil.indexByName(merged).size();
        } catch (ValidationException | IllegalArgumentException e) {
            throw Unfit.because("Two fields have the same dotted path: " + e.getMessage());
        }
        if (columns > MAX_COLUMNS) {
            throw Unfit.because(
                    "The record's new fields would exceed the table's limit of " + MAX_COLUMNS + " columns");
        }
    }

    StructType merge(StructType have, StructType want, String parent) {
        List<NestedField> fields = new ArrayList<>(have.fields());
        List<NestedField> missing = new ArrayList<>();
        for (NestedField wanted : want.fields()) {
            int at = position(fields, wanted);
            if (at < 0) {
                missing.add(wanted);
            } else {
                fields.set(at, merged(fields, at, wanted, parent));
            }
        }
        // After the others, which may have given a name free.
        for (NestedField wanted : missing) {
            ColumnNames.requireUsable(wanted.name(), fields, parent);
            int id = nextId();
            Source source = sources.get(wanted.fieldId());
            if (source != null && !source.name().equals(wanted.name())) {
                names = names.with(id, source.name());
            }
            fields.add(
                    NestedField.optional(id, wanted.name(), fresh(wanted.type(), Unfit.path(parent, wanted.name()))));
        }
        return fields.equals(have.fields()) ? have : StructType.of(fields);
    }

    /** The column of a wanted field: the one that has its values already, else the one that it renames. */
    private int position(List<NestedField> fields, NestedField wanted) {
        Source source = sources.getOrDefault(wanted.fieldId(), new Source(wanted.name(), Set.of()));
        boolean hasNumber = !source.name().equals(wanted.name());
        int at = hasNumber ? -1 : position(fields, field -> field.name().equals(wanted.name()));
        if (at < 0) {
            at = position(fields, field -> names.of(field.fieldId()).contains(source.name()));
        }
        if (at < 0 && hasNumber) {
            at = position(
                    fields,
                    field -> field.name().equals(wanted.name())
                            && names.of(field.fieldId()).stream().noneMatch(name -> name.startsWith("#")));
            if (at >= 0) {
                names = names.with(fields.get(at).fieldId(), source.name());
            }
        }
        return at >= 0 ? at : position(fields, field -> source.formerNames().contains(field.name()));
    }

    private static int position(List<NestedField> fields, Predicate<NestedField> isWanted) {
        for (int i = 0; i < fields.size(); i++) {
            if (isWanted.test(fields.get(i))) {
                return i;
            }
        }
        return -1;
    }

    private NestedField merged(List<NestedField> fields, int at, NestedField wanted, String parent) {
        NestedField field = fields.get(at);
        Type type = merge(field, wanted.type(), Unfit.path(parent, wanted.name()));
        NestedField merged = type == field.type()
                ? field
                : NestedField.from(field).ofType(type).build();
        // Records of an older schema come under a name that the column had before.
        if (field.name().equals(wanted.name()) || names.of(field.fieldId()).contains(wanted.name())) {
            return merged;
        }
        List<NestedField> others = new ArrayList<>(fields);
        others.remove(at);
        ColumnNames.requireUsable(wanted.name(), others, parent);
        names = names.with(field.fieldId(), field.name());
        return NestedField.from(merged).withName(wanted.name()).build();
    }

    private int nextId() {
        lastId--;
        return lastId;
    }

    /** The type with numbers of its own. */
    private Type fresh(Type type, String path) {
        return switch (type.typeId()) {
            case STRUCT -> merge(StructType.of(), type.asStructType(), path);
            case LIST ->
                Types.ListType.ofOptional(nextId(), fresh(type.asListType().elementType(), path));
            case MAP ->
                Types.MapType.ofOptional(
                        nextId(),
                        nextId(),
                        fresh(type.asMapType().keyType(), path),
                        fresh(type.asMapType().valueType(), path));
            default -> type.typeId() == TypeID.STRING && times.contains(path) ? Types.TimestampType.withZone() : type;
        };
    }

    private Type merge(NestedField field, Type want, String path) {
        Type have = field.type();
        if (have.equals(want)) {
            return have;
        }
        if (have.isStructType() && want.isStructType()) {
            return merge(have.asStructType(), want.asStructType(), path);
        }
        if (have.isListType() && want.isListType()) {
            Types.ListType list = have.asListType();
            NestedField element = list.fields().get(0);
            Type type = merge(element, want.asListType().elementType(), path);
            return type == element.type() ? have : Types.ListType.ofOptional(element.fieldId(), type);
        }
        if (have.isMapType() && (want.isMapType() || want.isStructType())) {
            return mergeMap(have.asMapType(), want, path);
        }
        Type wider = wider(have, want, field.fieldId() < 0);
        if (wider == null) {
            throw Unfit.field(path, "has type " + want + ", but its column has type " + have);
        }
        return wider.equals(have) ? have : wider;
    }

    /** An object of JSON is a map where the table has one. */
    private Type mergeMap(Types.MapType have, Type want, String path) {
        NestedField value = have.fields().get(1);
        Type type = value.type();
        List<Type> wanted = want.isMapType()
                ? List.of(want.asMapType().valueType())
                : want.asStructType().fields().stream().map(NestedField::type).toList();
        for (Type one : wanted) {
            type = merge(NestedField.from(value).ofType(type).build(), one, path);
        }
        return type == value.type()
                ? have
                : Types.MapType.ofOptional(have.keyId(), value.fieldId(), have.keyType(), type);
    }

    /** What holds both; null if nothing does, or Iceberg cannot change the column to it. */
    private static @Nullable Type wider(Type have, Type want, boolean isNew) {
        TypeID from = have.typeId();
        TypeID to = want.typeId();
        if (isWhole(from) && isWhole(to)) {
            return Types.LongType.get();
        }
        if (isFraction(from) && isFraction(to)) {
            return Types.DoubleType.get();
        }
        // Whether the number itself fits is seen when it is put in.
        if ((isFraction(from) || from == TypeID.DECIMAL) && isWhole(to)) {
            return have;
        }
        if (isNew && isWhole(from) && (isFraction(to) || to == TypeID.DECIMAL)) {
            return isFraction(to) ? Types.DoubleType.get() : want;
        }
        if (from == TypeID.DECIMAL && to == TypeID.DECIMAL) {
            return wider((DecimalType) have, (DecimalType) want, isNew);
        }
        return to == TypeID.STRING && isWrittenAsText(from) ? have : null;
    }

    private static @Nullable Type wider(DecimalType have, DecimalType want, boolean isNew) {
        int scale = isNew ? Math.max(have.scale(), want.scale()) : have.scale();
        int digits = Math.max(have.precision() - have.scale(), want.precision() - want.scale()) + scale;
        return want.scale() > scale || digits > MAX_DECIMAL_DIGITS ? null : DecimalType.of(digits, scale);
    }

    private static boolean isWhole(TypeID type) {
        return type == TypeID.INTEGER || type == TypeID.LONG;
    }

    private static boolean isFraction(TypeID type) {
        return type == TypeID.FLOAT || type == TypeID.DOUBLE;
    }

    /** Types that JSON has only as text. */
    private static boolean isWrittenAsText(TypeID type) {
        return switch (type) {
            case DATE, TIME, TIMESTAMP, UUID -> true;
            default -> false;
        };
    }
}
