// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.util.DateTimeUtil;
import org.apache.iceberg.variants.Serialized;
import org.apache.iceberg.variants.Variant;
import org.apache.iceberg.variants.VariantArray;
import org.apache.iceberg.variants.VariantObject;
import org.apache.iceberg.variants.VariantValue;
import org.jspecify.annotations.Nullable;

/** Reads the values of variant columns. */
public final class VariantValues {
    private VariantValues() {}

    /** The value as formats decode it: a map, a list or a simple Java value. Integers are longs, and fields are sorted by name. */
    public static @Nullable Object decode(Variant variant) {
        return decode(uncached(variant), decimal -> decimal);
    }

    /** The same in a form that does not depend on the encoding: another engine may store 5 as the decimal 5.00 when it rewrites a file. */
    public static @Nullable Object comparable(Variant variant) {
        return decode(uncached(variant), VariantValues::normalized);
    }

    /** The variant of a value that {@link #decode} has returned. */
    public static Variant encode(Object value) {
        return new VariantFiller("", ColumnRules.DEFAULT).fillPresent(value, new ExactValues());
    }

    /** A serialized value retains the objects that are read from it, which would multiply the heap that its row takes. */
    private static VariantValue uncached(Variant variant) {
        return variant.value() instanceof Serialized serialized
                ? VariantValue.from(variant.metadata(), serialized.buffer())
                : variant.value();
    }

    private static Number normalized(BigDecimal decimal) {
        BigDecimal shortest = decimal.stripTrailingZeros();
        return shortest.scale() <= 0 && shortest.toBigInteger().bitLength() < Long.SIZE
                ? (Number) shortest.longValue()
                : shortest;
    }

    private static @Nullable Object decode(VariantValue value, Function<BigDecimal, Number> decimals) {
        return switch (value.type()) {
            case OBJECT -> object(value.asObject(), decimals);
            case ARRAY -> array(value.asArray(), decimals);
            case INT8, INT16, INT32, INT64 -> whole(value);
            case DECIMAL4, DECIMAL8, DECIMAL16 ->
                decimals.apply((BigDecimal) value.asPrimitive().get());
            case DATE -> DateTimeUtil.dateFromDays((int) whole(value));
            case TIME -> DateTimeUtil.timeFromMicros(whole(value));
            case TIMESTAMPTZ -> DateTimeUtil.timestamptzFromMicros(whole(value));
            case TIMESTAMPNTZ -> DateTimeUtil.timestampFromMicros(whole(value));
            case TIMESTAMPTZ_NANOS -> DateTimeUtil.timestamptzFromNanos(whole(value));
            case TIMESTAMPNTZ_NANOS -> DateTimeUtil.timestampFromNanos(whole(value));
            default -> value.asPrimitive().get();
        };
    }

    private static long whole(VariantValue value) {
        return ((Number) value.asPrimitive().get()).longValue();
    }

    private static Map<String, @Nullable Object> object(VariantObject object, Function<BigDecimal, Number> decimals) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name : object.fieldNames()) {
            VariantValue field = object.get(name);
            if (field == null) {
                throw RecordErrors.because("Iceberg cannot read the field " + name
                        + " of a variant, because another engine has sorted its fields differently");
            }
            fields.put(name, decode(field, decimals));
        }
        return fields;
    }

    private static List<@Nullable Object> array(VariantArray array, Function<BigDecimal, Number> decimals) {
        List<@Nullable Object> elements = new ArrayList<>(array.numElements());
        for (int i = 0; i < array.numElements(); i++) {
            elements.add(decode(array.get(i), decimals));
        }
        return elements;
    }
}
