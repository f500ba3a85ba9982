// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.jspecify.annotations.Nullable;

/**
 * Which conversions reproduce, from the old value of one column, the new value that the same record gives. A column of the type long does
 * not show whether it counts milliseconds or microseconds; the records that the topic still has do.
 */
final class Evidence {
    private static final Set<TypeID> NUMBERS = Set.of(TypeID.INTEGER, TypeID.LONG, TypeID.DOUBLE, TypeID.DECIMAL);

    private final Map<Conversion, Long> matches = new EnumMap<>(Conversion.class);
    private final Set<Conversion> refuted = EnumSet.noneOf(Conversion.class);

    /** The values of a widened column need no records to confirm their conversion. */
    static Evidence ofWidening() {
        Evidence evidence = new Evidence();
        evidence.matches.put(Conversion.LITERAL, 1L);
        return evidence;
    }

    void add(Object before, Object after, Type type) {
        for (Conversion conversion : Conversion.values()) {
            Object converted = refuted.contains(conversion) ? null : conversion.apply(before, type);
            if (after.equals(converted)) {
                matches.merge(conversion, 1L, Long::sum);
            } else if (converted != null) {
                refuted.add(conversion);
                matches.remove(conversion);
            }
        }
    }

    /** Null unless the conversions that matched most records, and were never wrong, all give the same value. Numbers need no match. */
    @Nullable
    Object convert(Object value, Type type) {
        if (matches.isEmpty() && value instanceof Number && NUMBERS.contains(type.typeId())) {
            return refuted.contains(Conversion.LITERAL) ? null : Conversion.LITERAL.apply(value, type);
        }
        long max = matches.values().stream().mapToLong(count -> count).max().orElse(0);
        Object result = null;
        for (Map.Entry<Conversion, Long> match : matches.entrySet()) {
            if (match.getValue() == max) {
                Object converted = match.getKey().apply(value, type);
                if (converted == null || (result != null && !result.equals(converted))) {
                    return null;
                }
                result = converted;
            }
        }
        return result;
    }
}
