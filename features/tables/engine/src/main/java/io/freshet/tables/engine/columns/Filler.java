// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * Puts values into one column. A value is a map, a list or one of Java's simple types, as formats decode it. Created once for a
 * table's schema.
 */
abstract class Filler {
    /** @param declared for the field of {@code column} */
    static Filler of(NestedField column, String path, DeclaredTypes declared, ColumnAliases names, ColumnRules rules) {
        Type type = column.type();
        DeclaredType own = declared.type();
        if (own != null && own.matches(type)) {
            return ofDeclared(type, path, own, rules);
        }
        DeclaredTypes below = own == null ? declared : DeclaredTypes.NONE;
        return switch (type.typeId()) {
            case STRUCT -> new StructFiller(type.asStructType(), path, below, names, rules, field -> true);
            case LIST -> new OfList(type, path, of(type.asListType().fields().get(0), path, below, names, rules));
            case MAP ->
                new OfMap(
                        type,
                        path,
                        of(type.asMapType().fields().get(0), path, DeclaredTypes.NONE, names, rules),
                        of(type.asMapType().fields().get(1), path, below, names, rules),
                        ColumnRules.DEFAULT);
            case DATE, TIME, TIMESTAMP -> new TimeFiller(type, path, null, years(rules));
            case VARIANT -> new VariantFiller(path, rules);
            default -> new SimpleFiller(type, path, column.fieldId() < 0, false);
        };
    }

    private static Filler ofDeclared(Type type, String path, DeclaredType declared, ColumnRules rules) {
        return switch (type.typeId()) {
            case LIST -> new OfList(type, path, ofDeclared(type.asListType().elementType(), path, declared, rules));
            case MAP ->
                new OfMap(
                        type,
                        path,
                        new DeclaredFiller(type.asMapType().keyType(), path, false, rules),
                        ofDeclared(type.asMapType().valueType(), path, declared, rules),
                        rules);
            case DATE, TIME, TIMESTAMP -> new TimeFiller(type, path, declared.unit(), years(rules));
            case VARIANT -> new VariantFiller(path, rules);
            default -> new DeclaredFiller(type, path, declared.isJson(), rules);
        };
    }

    private static TimeFiller.Range years(ColumnRules rules) {
        return rules.hasSqlYears() ? TimeFiller.SQL_YEARS : TimeFiller.ICEBERG_YEARS;
    }

    /**
     * What the column holds for {@code value}; INVALID if it does not fit.
     *
     * @param exact gets what the column does not hold exactly
     */
    final @Nullable Object fill(@Nullable Object value, ExactValues exact) {
        if (value instanceof InexactValue inexact) {
            return fillInexact(inexact, exact);
        }
        if (value instanceof EmbeddedJson json) {
            return fillEmbedded(json, exact);
        }
        return value == null ? null : fillPresent(value, exact);
    }

    /** Like {@link #fill}, but a value that does not fit goes to {@code exact} if that keeps mismatches. */
    final @Nullable Object fillOrKeep(@Nullable Object value, String path, ExactValues exact) {
        FieldFindings findings = exact.findings();
        if (findings == null || value == null || value instanceof InexactValue) {
            return fill(value, exact);
        }
        int before = exact.size();
        try {
            if (isOfKind(value)) {
                return fillPresent(value, exact);
            }
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
        }
        exact.replace(before, value);
        Object nearest = nearest(value);
        if (nearest == null && InferredType.hasType(value)) {
            // The elements of a list or map have its path too.
            boolean isContainer = this instanceof OfList || this instanceof OfMap;
            findings.mismatch(path, isContainer ? ValueKind.JSON : ValueKind.ofValue(value));
        }
        return nearest;
    }

    /** False if the column is for another kind of JSON value. */
    boolean isOfKind(Object value) {
        return true;
    }

    /** What the column holds for a value that does not fit. */
    @Nullable
    Object nearest(Object value) {
        return null;
    }

    @Nullable
    Object fillEmbedded(EmbeddedJson value, ExactValues exact) {
        return fill(value.text(), exact);
    }

    @Nullable
    Object fillInexact(InexactValue value, ExactValues exact) {
        Object filled = fill(value.nearest(), exact);
        exact.add(value.exact());
        return filled;
    }

    abstract @Nullable Object fillPresent(Object value, ExactValues exact);

    /** False if {@code value} needs a new column or a wider type. A quick check for each value; filling finds the mismatches. */
    final boolean hasColumns(@Nullable Object value) {
        Object plain = value instanceof InexactValue inexact ? inexact.nearest() : value;
        return plain == null || hasColumnsForPresent(plain);
    }

    boolean hasColumnsForPresent(Object value) {
        return true;
    }

    /** Adds what {@code value} needs beyond this column to {@code needs}. */
    final void addNeeds(@Nullable Object value, InferredType needs) {
        Object plain = value instanceof InexactValue inexact ? inexact.nearest() : value;
        if (plain != null) {
            addNeedsOfPresent(plain, needs);
        }
    }

    void addNeedsOfPresent(Object value, InferredType needs) {
        if (!hasColumnsForPresent(value)) {
            needs.add(value);
        }
    }

    private static final class OfList extends Filler {
        private final Type type;
        private final String path;
        private final Filler elements;

        OfList(Type type, String path, Filler elements) {
            this.type = type;
            this.path = path;
            this.elements = elements;
        }

        @Override
        boolean isOfKind(Object value) {
            return value instanceof List;
        }

        @Override
        Object fillPresent(Object value, ExactValues exact) {
            if (!(value instanceof List<?> list)) {
                throw RecordErrors.mismatch(path, InferredType.nameOf(value), type);
            }
            List<@Nullable Object> filled = new ArrayList<>(list.size());
            for (Object element : list) {
                int before = exact.size();
                filled.add(elements.fillOrKeep(element, path, exact));
                if (exact.size() > before) {
                    exact.nest(before, "[" + (filled.size() - 1) + "]");
                }
            }
            return filled;
        }

        @Override
        boolean hasColumnsForPresent(Object value) {
            return !(value instanceof List<?> list) || list.stream().allMatch(elements::hasColumns);
        }

        @Override
        void addNeedsOfPresent(Object value, InferredType needs) {
            if (value instanceof List<?> list) {
                list.forEach(element -> elements.addNeeds(element, needs.element()));
            }
        }
    }

    private static final class OfMap extends Filler {
        private final Type type;
        private final String path;
        private final Filler keys;
        private final Filler values;
        private final ColumnRules rules;

        /** @param rules name the fields of an object that becomes a map */
        OfMap(Type type, String path, Filler keys, Filler values, ColumnRules rules) {
            this.type = type;
            this.path = path;
            this.keys = keys;
            this.values = values;
            this.rules = rules;
        }

        @Override
        boolean isOfKind(Object value) {
            return value instanceof Map;
        }

        @Override
        Object fillPresent(Object value, ExactValues exact) {
            if (!(value instanceof Map<?, ?> map)) {
                throw RecordErrors.mismatch(path, InferredType.nameOf(value), type);
            }
            Map<Object, @Nullable Object> filled = new HashMap<>();
            map.forEach((key, one) -> {
                int before = exact.size();
                Object held = keys.fill(
                        key instanceof String name && !(map instanceof MapEntries) ? rules.nameOf(name) : key, exact);
                if (held == null || exact.size() > before || filled.containsKey(held)) {
                    throw RecordErrors.field(
                            path,
                            "has keys that a " + type + " cannot hold or distinguish; "
                                    + RecordErrors.redeclare("json"));
                }
                filled.put(held, values.fillOrKeep(one, path, exact));
                if (exact.size() > before) {
                    exact.nest(before, ExactValues.entry(held));
                }
            });
            return filled;
        }

        @Override
        boolean hasColumnsForPresent(Object value) {
            return !(value instanceof Map<?, ?> map) || map.values().stream().allMatch(values::hasColumns);
        }

        @Override
        void addNeedsOfPresent(Object value, InferredType needs) {
            if (value instanceof Map<?, ?> map) {
                map.values().forEach(one -> values.addNeeds(one, needs.mapValue()));
            }
        }
    }
}
