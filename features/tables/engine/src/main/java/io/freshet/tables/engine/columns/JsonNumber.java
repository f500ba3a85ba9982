// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import com.fasterxml.jackson.core.io.NumberInput;
import java.math.BigDecimal;

/** A number as it was written, for spellings and values that a Long or a Double would not preserve: 1.50, 1e3, -0 or 30 digits. */
public final class JsonNumber extends Number {
    /** Every decimal number with this many digits survives the conversion to a double and back. */
    public static final int DOUBLE_DIGITS = 15;

    /** Far beyond every column type, and small enough for the scale of a BigDecimal. */
    private static final int MAX_EXPONENT = 999_999_999;

    private final String text;

    /** @param text a valid decimal number, with an optional exponent of any size */
    public JsonNumber(String text) {
        this.text = text;
    }

    /** Whether it has neither a fraction nor an exponent. */
    boolean isInteger() {
        return text.indexOf('.') < 0 && exponentAt() < 0;
    }

    /** Whether it is too short to lose digits in a double. */
    boolean isShort() {
        return text.length() <= DOUBLE_DIGITS && exponentAt() < 0;
    }

    private int exponentAt() {
        return Math.max(text.indexOf('e'), text.indexOf('E'));
    }

    /** Check its magnitude before any arithmetic: the exponent can have nine digits. Longer exponents are capped. */
    public BigDecimal decimal() {
        int at = exponentAt();
        if (at < 0) {
            return new BigDecimal(text);
        }
        double exponent = Double.parseDouble(text.substring(at + 1));
        return new BigDecimal(text.substring(0, at))
                .scaleByPowerOfTen((int) Math.max(-MAX_EXPONENT, Math.min(MAX_EXPONENT, exponent)));
    }

    @Override
    public double doubleValue() {
        return NumberInput.parseDouble(text, true);
    }

    @Override
    public float floatValue() {
        return NumberInput.parseFloat(text, true);
    }

    @Override
    public long longValue() {
        return (long) doubleValue();
    }

    @Override
    public int intValue() {
        return (int) doubleValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonNumber number && text.equals(number.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
