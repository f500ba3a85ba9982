// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Collects the fields of one struct as a {@link Placement} arranges them. */
final class PlacedFields {
    private static final String SEPARATOR = "__";

    private final Map<Integer, Source> sources;
    private final StructType want;
    private final List<NestedField> placed = new ArrayList<>();
    private final Map<Object, Move> moves = new HashMap<>();

    /** Puts the value of one field into the converted object. */
    interface Move extends BiConsumer<Object, Map<Object, @Nullable Object>> {}

    /** @param sources loses the entries of fields that get another name */
    PlacedFields(StructType want, Map<Integer, Source> sources) {
        this.sources = sources;
        this.want = want;
    }

    String freeName(String field, String suffix) {
        String name = field + SEPARATOR + suffix;
        while (want.field(name) != null) {
            name += "_";
        }
        return name;
    }

    void add(NestedField field, String place, PlacedType plan) {
        Move move = declare(field, place, plan);
        if (!place.equals(field.name()) || plan.conversion() != null) {
            moves.put(field.name(), move);
        }
    }

    /** Distributes the values of a union to the columns of its branches. */
    void split(String field, String place, Map<Object, Move> branches) {
        moves.put(field, (value, object) -> {
            if (value instanceof Map<?, ?> chosen) {
                chosen.forEach((branch, one) -> {
                    Move move = branches.get(branch);
                    if (move != null && one != null) {
                        move.accept(one, object);
                    }
                });
            } else {
                object.put(place, value);
            }
        });
    }

    Move declare(NestedField field, String place, PlacedType plan) {
        if (!place.equals(field.name())) {
            sources.remove(field.fieldId());
        }
        placed.add(NestedField.optional(field.fieldId(), place, plan.type()));
        return (value, object) -> object.put(place, plan.convert(value));
    }

    PlacedType plan() {
        if (moves.isEmpty()) {
            return new PlacedType(want, null);
        }
        return new PlacedType(StructType.of(placed), value -> {
            if (!(value instanceof Map<?, ?> object)) {
                return value;
            }
            Map<Object, @Nullable Object> converted = new LinkedHashMap<>();
            object.forEach((name, one) -> {
                if (one != null) {
                    moves.getOrDefault(name, (same, into) -> into.put(name, same))
                            .accept(one, converted);
                }
            });
            return converted;
        });
    }
}
