// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Adds to columns what values need, in time linear in the number of fields. Columns of the table keep their ids. New ones have negative
 * ids until the table assigns others, and only they may still change in ways that Iceberg does not allow, such as from long to double.
 * Used by one thread, until the table has the new columns.
 */
public final class TypeMerge {
    /** Of the aliases of one field, to bound the size of the table property. */
    private static final int MAX_FORMER_NAMES = 8;

    private final ColumnRules rules;
    private final Set<String> times;
    private final Mode mode;

    /** New columns whose types come from values. Values do not override the type that a schema gives. */
    private final Set<Integer> guessed = new HashSet<>();

    private int lastId;

    /** What happens if a column cannot hold all values of a schema, and Iceberg cannot widen it. */
    public enum Mode {
        /** The column takes the values that it can hold. */
        WRITE,
        /** The schema is rejected. */
        TRIAL,
        /** The column gets the type that a rewrite must give it. The result cannot be committed. */
        REWRITE
    }

    /** @param times the paths of fields that are partitioned by time */
    public TypeMerge(ColumnRules rules, Set<String> times, Mode mode) {
        this.rules = rules;
        this.times = times;
        this.mode = mode;
    }

    /** {@code have} with the columns for the fields of a value; INVALID if that is impossible. */
    public Columns withFields(Columns have, RequiredColumns want) {
        return new Pass(have, NumberedColumns.withTypeIfSeveral(have, want)).run(column -> !have.isOwn(column), false);
    }

    /** The same for the one column that holds a whole key or value, which keeps the wanted name. */
    public Columns withOwnColumn(Columns have, RequiredColumns want) {
        return new Pass(have, want).run(column -> !have.names().fields().containsKey(column.fieldId()), true);
    }

    /** {@code have} with the column for {@link ExactValues}. The limit of columns does not apply to it. */
    public Columns withExactColumn(Columns have) {
        Type type = Types.MapType.ofOptional(nextId(), nextId(), Types.StringType.get(), Types.StringType.get());
        List<NestedField> fields = new ArrayList<>(have.row().fields());
        // Older tables can have a field's column of that name.
        boolean isTaken = fields.stream()
                .anyMatch(column -> column.name().equalsIgnoreCase(ExactValues.COLUMN)
                        || column.name().equalsIgnoreCase(ExactValues.COLUMN + ".key")
                        || column.name().equalsIgnoreCase(ExactValues.COLUMN + ".value"));
        String name = isTaken
                ? new ColumnNames(have.row(), rules)
                        .in(ColumnPath.ofRow(DeclaredTypes.NONE), fields)
                        .take(ExactValues.COLUMN, type)
                : ExactValues.COLUMN;
        int id = nextId();
        fields.add(NestedField.optional(id, name, type));
        return new Columns(StructType.of(fields), have.names().withExactColumn(id));
    }

    private int nextId() {
        lastId--;
        return lastId;
    }

    /** One merge. Its state is dropped if it fails. */
    private final class Pass {
        private final Columns before;
        private final RequiredColumns want;
        private ColumnAliases names;
        private @Nullable ColumnNames columnNames;

        Pass(Columns before, RequiredColumns want) {
            this.before = before;
            this.want = want;
            names = before.names();
        }

        Columns run(Predicate<NestedField> isCandidate, boolean keepsName) {
            StructType row = new Struct(before.row(), ColumnPath.ofRow(rules.declared()), isCandidate, keepsName)
                    .merge(want.columns());
            return row.equals(before.row()) && names.equals(before.names()) ? before : new Columns(row, names);
        }

        private ColumnNames columnNames() {
            if (columnNames == null) {
                columnNames = new ColumnNames(before.row(), rules);
            }
            return columnNames;
        }

        private StructType merge(StructType have, StructType wanted, ColumnPath place) {
            return new Struct(have, place, column -> true, false).merge(wanted);
        }

        /** The merge of one struct. */
        private final class Struct {
            private final StructType have;
            private final ColumnPath place;
            private final Predicate<NestedField> isCandidate;
            private final boolean keepsName;
            private final List<NestedField> fields;
            private final Map<String, Integer> byField = new HashMap<>();
            private final Map<String, Integer> byOtherName = new HashMap<>();
            private ColumnNames.@Nullable Siblings siblings;

            Struct(StructType have, ColumnPath place, Predicate<NestedField> isCandidate, boolean keepsName) {
                this.have = have;
                this.place = place;
                this.isCandidate = isCandidate;
                this.keepsName = keepsName;
                fields = new ArrayList<>(have.fields());
                for (int i = 0; i < fields.size(); i++) {
                    if (isCandidate.test(fields.get(i))) {
                        byField.putIfAbsent(names.fieldOf(fields.get(i)), i);
                        for (String name : names.of(fields.get(i).fieldId())) {
                            byOtherName.putIfAbsent(name, i);
                        }
                    }
                }
            }

            StructType merge(StructType wanted) {
                List<NestedField> missing = new ArrayList<>();
                Map<Integer, NumberedColumns.Match> numbered = NumberedColumns.match(
                        fields, isCandidate, names, wanted.fields(), want.sources(), this::hasChosenType);
                for (NestedField field : wanted.fields()) {
                    NumberedColumns.Match match = numbered.get(field.fieldId());
                    int at = match == null ? position(field) : match.position();
                    if (at < 0) {
                        missing.add(field);
                    } else if (match != null) {
                        NestedField column = widened(fields.get(at), field);
                        names = names.with(column.fieldId(), source(field).name());
                        fields.set(at, match.mayRename() ? renamed(at, column, field) : column);
                    } else {
                        fields.set(at, renamed(at, widened(fields.get(at), field), field));
                    }
                }
                // After the renames, which may have freed a name. A new struct was limited as a whole.
                boolean isNew = have.fields().isEmpty();
                missing.forEach(want.isOptional() && !isNew ? this::addWhatFits : this::add);
                return fields.equals(have.fields()) ? have : StructType.of(fields);
            }

            @SuppressWarnings("ReferenceEquality")
            private boolean hasChosenType(NestedField wanted) {
                return typeOfNew(wanted.type(), place.field(wanted.name(), wanted.name())) != wanted.type();
            }

            private Source source(NestedField wanted) {
                Source source = want.sources().get(wanted.fieldId());
                return source == null ? new Source(wanted.name(), Set.of()) : source;
            }

            /** The column of a wanted field: the one that has its values already, else the one that it renames; else -1. */
            private int position(NestedField wanted) {
                Source source = source(wanted);
                boolean hasNumber = !source.name().equals(wanted.name());
                Integer named = byField.get(wanted.name());
                Integer at = hasNumber || named == null ? byOtherName.get(source.name()) : named;
                if (at != null) {
                    return at;
                }
                if (named != null
                        && names.of(fields.get(named).fieldId()).stream().noneMatch(name -> name.startsWith("#"))) {
                    names = names.with(fields.get(named).fieldId(), source.name());
                    return named;
                }
                return source.formerNames().stream()
                        .filter(byField::containsKey)
                        .mapToInt(name -> byField.getOrDefault(name, -1))
                        .min()
                        .orElse(-1);
            }

            @SuppressWarnings("ReferenceEquality")
            private NestedField widened(NestedField column, NestedField wanted) {
                Type type = Pass.this.merge(column, wanted.type(), place.field(wanted.name(), column.name()));
                return type == column.type()
                        ? column
                        : NestedField.from(column).ofType(type).build();
            }

            private NestedField renamed(int at, NestedField column, NestedField wanted) {
                String former = names.fieldOf(column);
                // Records of an older schema arrive under a former name.
                if (former.equals(wanted.name()) || names.of(column.fieldId()).contains(wanted.name())) {
                    return column;
                }
                siblings().release(column.name());
                String name = siblings().take(wanted.name(), column.type());
                names = names.with(column.fieldId(), former).withField(column.fieldId(), name, wanted.name());
                byField.remove(former, at);
                byField.putIfAbsent(wanted.name(), at);
                byOtherName.putIfAbsent(former, at);
                keepFormerNames(column.fieldId(), wanted);
                return NestedField.from(column).withName(name).build();
            }

            private void addWhatFits(NestedField wanted) {
                boolean isDeclared = place.declared().at(wanted.name()).type() != null;
                boolean isExtension = place.depth() > 0;
                int reserve = isDeclared || keepsName
                        ? ColumnLimits.RESERVED_COLUMNS
                        : isExtension ? -ColumnLimits.RESERVED_COLUMNS : 0;
                int room = ColumnLimits.MAX_COLUMNS + reserve - columnNames().count();
                Type type = ColumnLimits.within(room, wanted.type());
                if (type != null && !(isExtension && !isDeclared && DataKeys.isFull(fields))) {
                    add(NestedField.from(wanted).ofType(type).build());
                }
            }

            private void add(NestedField wanted) {
                Type type = typeOfNew(wanted.type(), place.field(wanted.name(), wanted.name()));
                String name = keepsName ? wanted.name() : siblings().take(wanted.name(), type);
                ColumnPath own = place.field(wanted.name(), name);
                int id = newColumn(own);
                names = names.withField(id, name, wanted.name());
                String key = source(wanted).name();
                if (!key.equals(wanted.name())) {
                    names = names.with(id, key);
                }
                fields.add(NestedField.optional(id, name, fresh(type, own)));
                keepFormerNames(id, wanted);
            }

            /** Records of an older schema can arrive after those of a newer one, and must still find the column. */
            private void keepFormerNames(int column, NestedField wanted) {
                source(wanted).formerNames().stream()
                        .filter(name -> name.length() <= ColumnLimits.MAX_NAME_LENGTH && !name.startsWith("#"))
                        .filter(name -> !byField.containsKey(name) && !byOtherName.containsKey(name))
                        .sorted()
                        .limit(MAX_FORMER_NAMES)
                        .forEach(name -> names = names.with(column, name));
            }

            private ColumnNames.Siblings siblings() {
                if (siblings == null) {
                    siblings = columnNames().in(place, fields);
                }
                return siblings;
            }
        }

        private Type typeOfNew(Type wanted, ColumnPath place) {
            DeclaredType declared = place.declared().type();
            if (declared != null) {
                return declared.type();
            }
            boolean isTime = wanted.typeId() == TypeID.DATE || wanted.typeId() == TypeID.TIMESTAMP;
            return needsTime(place) && !isTime ? Types.TimestampType.withZone() : wanted;
        }

        private boolean needsTime(ColumnPath place) {
            return times.contains(place.path()) || (rules.isLowercase() && times.contains(lowercasePath(place.path())));
        }

        private static String lowercasePath(String path) {
            List<String> steps = new ArrayList<>();
            for (String step : path.split("\\.", -1)) {
                steps.add(ColumnNames.preferred(step, true));
            }
            return String.join(".", steps);
        }

        /** Checks the limits, and returns the id. */
        private int newColumn(ColumnPath place) {
            ColumnLimits.requireDepth(place.depth(), place.path());
            columnNames().add(place);
            if (!want.isOptional()) {
                ColumnLimits.requireColumns(columnNames().count());
            }
            int id = nextId();
            if (want.isInferred()) {
                guessed.add(id);
            }
            return id;
        }

        /** The type with ids and column names of its own. */
        private Type fresh(Type type, ColumnPath place) {
            if (type.isStructType()) {
                return merge(StructType.of(), type.asStructType(), place);
            }
            if (type.isListType()) {
                NestedField element = freshInner(type.asListType().fields().get(0), place);
                return Types.ListType.ofOptional(element.fieldId(), element.type());
            }
            if (type.isMapType()) {
                NestedField key = freshInner(type.asMapType().fields().get(0), place);
                NestedField value = freshInner(type.asMapType().fields().get(1), place);
                return Types.MapType.ofOptional(key.fieldId(), value.fieldId(), key.type(), value.type());
            }
            return rules.columnType(type);
        }

        private NestedField freshInner(NestedField wanted, ColumnPath parent) {
            ColumnPath place = parent.inner(wanted.name(), wanted.type());
            return NestedField.optional(newColumn(place), wanted.name(), fresh(wanted.type(), place));
        }

        /** The column's own type object if nothing changes. */
        @SuppressWarnings("ReferenceEquality")
        private Type merge(NestedField column, Type wanted, ColumnPath place) {
            Type have = column.type();
            DeclaredType declared = place.declared().type();
            if ((have.isPrimitiveType() && (have.equals(wanted) || have.equals(rules.columnType(wanted))))
                    || have.isVariantType()
                    || (declared != null && declared.matches(have))) {
                return have;
            }
            if (have.isStructType() && wanted.isStructType()) {
                return merge(have.asStructType(), wanted.asStructType(), place);
            }
            if (have.isListType() && wanted.isListType()) {
                NestedField element = have.asListType().fields().get(0);
                Type type =
                        merge(element, wanted.asListType().elementType(), place.inner(element.name(), element.type()));
                return type == element.type() ? have : Types.ListType.ofOptional(element.fieldId(), type);
            }
            if (have.isMapType() && (wanted.isMapType() || wanted.isStructType())) {
                return mergeMap(have.asMapType(), wanted, place);
            }
            boolean isNew = want.isInferred() ? guessed.contains(column.fieldId()) : column.fieldId() < 0;
            Type wider = isNew ? Widening.ofNew(have, wanted) : Widening.ofExisting(have, wanted);
            Type both = want.isInferred() || (wider != null && needsTime(place)) ? null : Widening.ofBoth(have, wanted);
            if (both != null && !both.equals(wider)) {
                if (mode == Mode.REWRITE || both.equals(have)) {
                    wider = both;
                } else if (mode == Mode.TRIAL) {
                    throw RecordErrors.mismatch(place.path(), wanted, have, RecordErrors.redeclare(both.toString()));
                } else if (wider == null) {
                    throw RecordErrors.mismatch(
                            place.path(), wanted, have, "run freshet table rewrite to change it to " + both);
                }
            }
            if (wider == null && !want.isOptional()) {
                throw RecordErrors.mismatch(place.path(), wanted, have);
            }
            return wider == null || wider.equals(have) ? have : wider;
        }

        /** An object is a map where the table has one. */
        @SuppressWarnings("ReferenceEquality")
        private Type mergeMap(Types.MapType have, Type wanted, ColumnPath place) {
            NestedField value = have.fields().get(1);
            Type type = value.type();
            List<Type> all = wanted.isMapType()
                    ? List.of(wanted.asMapType().valueType())
                    : wanted.asStructType().fields().stream()
                            .map(NestedField::type)
                            .toList();
            for (Type one : all) {
                type = merge(NestedField.from(value).ofType(type).build(), one, place.inner(value.name(), type));
            }
            return type == value.type()
                    ? have
                    : Types.MapType.ofOptional(have.keyId(), value.fieldId(), have.keyType(), type);
        }
    }
}
