// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.Temporal;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.jspecify.annotations.Nullable;

/** Relations between the primitive type of a column and that of a field. */
public final class Promotions {
    private Promotions() {}

    /** Whether the column, widened if necessary, holds the values of the field with the same meaning. */
    static boolean shareColumn(Type column, Type field) {
        boolean isInteger = field.typeId() == TypeID.INTEGER || field.typeId() == TypeID.LONG;
        return switch (column.typeId()) {
            case INTEGER, LONG -> isInteger;
            case FLOAT, DOUBLE -> isInteger || field.typeId() == TypeID.FLOAT || field.typeId() == TypeID.DOUBLE;
            case DECIMAL -> isInteger || field.typeId() == TypeID.DECIMAL;
            default -> column.equals(field);
        };
    }

    /** Avro promotes strings to bytes and back, in UTF-8. A string column also takes numbers and booleans. Null for other types. */
    static @Nullable UnaryOperator<@Nullable Object> conversion(Type column, Type field) {
        if (column.typeId() == TypeID.BINARY && field.typeId() == TypeID.STRING) {
            return value ->
                    value instanceof String text ? ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)) : value;
        }
        if (column.typeId() == TypeID.STRING && field.typeId() == TypeID.BINARY) {
            return value -> value instanceof ByteBuffer bytes ? text(bytes) : value;
        }
        if (column.typeId() == TypeID.STRING
                && (Widening.isNumeric(field.typeId()) || field.typeId() == TypeID.BOOLEAN)) {
            return value -> value instanceof Number || value instanceof Boolean ? asText(value) : value;
        }
        return null;
    }

    /** What a string column holds for a value of another type: a string or an {@link InexactValue}. Null if the value is not a scalar. */
    public static @Nullable Object asText(Object value) {
        if (value instanceof ByteBuffer bytes) {
            return text(bytes);
        }
        if (value instanceof BigDecimal number
                && number.scale() >= 0
                && number.scale() <= Widening.MAX_DECIMAL_DIGITS) {
            return number.toPlainString();
        }
        return value instanceof Number || value instanceof Boolean || value instanceof Temporal || value instanceof UUID
                ? JsonText.ofScalar(value)
                : null;
    }

    /** The number that the text spells if the column is numeric, and otherwise the text, which other columns parse themselves. */
    public static Object ofText(Type column, String text) {
        Number number = Widening.isNumeric(column.typeId()) ? Numbers.parse(text) : null;
        return number == null ? text : number;
    }

    private static Object text(ByteBuffer bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString();
        } catch (CharacterCodingException e) {
            return new InexactValue(null, JsonText.ofScalar(bytes));
        }
    }
}
