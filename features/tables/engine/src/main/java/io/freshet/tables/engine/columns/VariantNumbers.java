// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import org.apache.iceberg.variants.PhysicalType;
import org.apache.iceberg.variants.VariantValue;
import org.apache.iceberg.variants.Variants;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the type of a number in a variant. A fraction of JSON is a double, as in a column of its own, unless only a decimal holds it exactly.
 * A decimal of a schema is a decimal, unless it has too many digits.
 */
final class VariantNumbers {
    private static final int DECIMAL4_DIGITS = 9;
    private static final int DECIMAL8_DIGITS = 18;

    private VariantNumbers() {}

    /** @param exact gets the text of a number that no type holds */
    static VariantValue of(Number number, ExactValues exact) {
        return switch (number) {
            case Long whole -> integer(whole);
            case Integer whole -> integer(whole);
            case Double wide -> Variants.of(wide.doubleValue());
            case Float single -> Variants.of(single.floatValue());
            case JsonNumber written
            when Numbers.toDouble(written) instanceof Double same -> Variants.of(same.doubleValue());
            default -> {
                VariantValue decimal = decimal(Numbers.decimal(number));
                yield decimal == null ? nearestDouble(number, exact) : decimal;
            }
        };
    }

    private static VariantValue integer(long number) {
        if (number == (byte) number) {
            return Variants.of((byte) number);
        }
        if (number == (short) number) {
            return Variants.of((short) number);
        }
        return number == (int) number ? Variants.of((int) number) : Variants.of(number);
    }

    /** Null if the number has too many digits. Iceberg's own choice of the width ignores the scale, which Spark then rejects. */
    private static @Nullable VariantValue decimal(@Nullable BigDecimal number) {
        if (number == null || digits(number) > Widening.MAX_DECIMAL_DIGITS) {
            return null;
        }
        long digits = digits(number);
        PhysicalType type = digits <= DECIMAL4_DIGITS
                ? PhysicalType.DECIMAL4
                : digits <= DECIMAL8_DIGITS ? PhysicalType.DECIMAL8 : PhysicalType.DECIMAL16;
        return Variants.of(type, number.scale() < 0 ? number.setScale(0) : number);
    }

    private static long digits(BigDecimal number) {
        return Math.max(0, Numbers.integerDigits(number)) + Math.max(0, number.scale());
    }

    private static VariantValue nearestDouble(Number number, ExactValues exact) {
        Object nearest = Numbers.toDouble(number);
        if (nearest instanceof InexactValue inexact) {
            exact.add(inexact.exact());
            nearest = inexact.nearest();
        }
        return nearest instanceof Double wide ? Variants.of(wide.doubleValue()) : Variants.ofNull();
    }
}
