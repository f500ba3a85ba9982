// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Types.DecimalType;
import org.jspecify.annotations.Nullable;

/**
 * Converts numbers to the types of columns. A result is the column's value, or an {@link InexactValue} with the nearest one, which is
 * null if the number is out of range. The work does not depend on the size of an exponent.
 */
final class Numbers {
    /** As for numbers in JSON. */
    private static final int MAX_LENGTH = 1000;

    private static final int LONG_DIGITS = 19;
    private static final long MAX_DOUBLE_INTEGER = 1L << 53;
    private static final Pattern NUMBER = Pattern.compile("[+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+");

    private Numbers() {}

    /** Null if the text is not a number. */
    static @Nullable Number parse(String text) {
        String number = text.strip();
        return switch (number) {
            case "NaN" -> Double.NaN;
            case "Infinity", "+Infinity" -> Double.POSITIVE_INFINITY;
            case "-Infinity" -> Double.NEGATIVE_INFINITY;
            default ->
                number.length() <= MAX_LENGTH && NUMBER.matcher(number).matches() ? new JsonNumber(number) : null;
        };
    }

    /** Null for NaN and infinity. A floating-point number stands for its shortest text. */
    static @Nullable BigDecimal decimal(Number number) {
        if (number instanceof BigDecimal decimal) {
            return decimal;
        }
        if (number instanceof JsonNumber written) {
            return written.decimal();
        }
        if (number instanceof BigInteger integer) {
            return new BigDecimal(integer);
        }
        if (number instanceof Double || number instanceof Float) {
            return Double.isFinite(number.doubleValue()) ? new BigDecimal(shortest(number)) : null;
        }
        return BigDecimal.valueOf(number.longValue());
    }

    /** Of a Float or a Double. Before Java 19, their own texts sometimes have a surplus digit. */
    static String shortest(Number number) {
        return number instanceof Float single
                ? NumberOutput.toString(single.floatValue(), true)
                : NumberOutput.toString(number.doubleValue(), true);
    }

    /** Digits before the decimal point; negative for leading zeros after it. */
    static long integerDigits(BigDecimal number) {
        return number.signum() == 0 ? 0 : (long) number.precision() - number.scale();
    }

    /** @param number whose {@link #integerDigits} the caller has bounded */
    static BigDecimal round(BigDecimal number, int scale, RoundingMode mode) {
        boolean isTiny = number.signum() == 0 || integerDigits(number) < -scale - 1;
        return (isTiny ? BigDecimal.valueOf(number.signum(), scale + 2) : number).setScale(scale, mode);
    }

    /** Null if the number has a fraction. */
    static @Nullable Object toInteger(Number number, boolean isLong) {
        BigDecimal exact = decimal(number);
        if (exact == null || integerDigits(exact) > LONG_DIGITS) {
            return inexact(null, number);
        }
        BigDecimal whole = round(exact, 0, RoundingMode.DOWN);
        if (whole.compareTo(exact) != 0) {
            return null;
        }
        if (whole.unscaledValue().bitLength() >= (isLong ? Long.SIZE : Integer.SIZE)) {
            return inexact(null, number);
        }
        return isLong ? (Object) whole.longValue() : (Object) whole.intValue();
    }

    static Object toDouble(Number number) {
        double nearest = number.doubleValue();
        boolean isExact = number instanceof Double
                || number instanceof Float
                || number instanceof Integer
                || (number instanceof Long && Math.abs(nearest) < (double) MAX_DOUBLE_INTEGER)
                || (number instanceof JsonNumber written && written.isShort());
        return isExact ? (Object) nearest : checked(nearest, number);
    }

    static Object toFloat(Number number) {
        float nearest = number.floatValue();
        boolean isExact =
                number instanceof Float || (number instanceof Double wide && Double.compare(nearest, wide) == 0);
        return isExact ? (Object) nearest : checked(nearest, number);
    }

    private static Object checked(Number nearest, Number number) {
        if (Double.isInfinite(nearest.doubleValue())) {
            return inexact(null, number);
        }
        String text = shortest(nearest);
        if (number instanceof JsonNumber && text.equals(number.toString())) {
            return nearest;
        }
        BigDecimal exact = decimal(number);
        return exact != null && exact.compareTo(new BigDecimal(text)) == 0 ? nearest : inexact(nearest, number);
    }

    static Object toDecimal(Number number, DecimalType type) {
        BigDecimal exact = decimal(number);
        if (exact == null || integerDigits(exact) > type.precision() - type.scale()) {
            return inexact(null, number);
        }
        BigDecimal nearest = round(exact, type.scale(), RoundingMode.HALF_EVEN);
        if (nearest.precision() > type.precision()) {
            return inexact(null, number);
        }
        return nearest.compareTo(exact) == 0 ? nearest : inexact(nearest, number);
    }

    private static InexactValue inexact(@Nullable Object nearest, Number number) {
        return new InexactValue(nearest, JsonText.ofScalar(number));
    }
}
