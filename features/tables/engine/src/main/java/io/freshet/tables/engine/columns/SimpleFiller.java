// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.DecimalType;
import org.jspecify.annotations.Nullable;

/** Fills a column of a primitive type other than a date or time. */
final class SimpleFiller extends Filler {
    /** The scale of the column for decimals whose schema has no scale, or more digits than a column can have. */
    private static final int WIDE_SCALE = 18;

    private final Type type;
    private final TypeID typeId;
    private final String path;
    private final boolean isNew;
    private final boolean isDeclared;
    private final boolean isInferredInteger;

    /** @param isNew whether the table does not have the column yet, so that its type can still change */
    SimpleFiller(Type type, String path, boolean isNew, boolean isDeclared) {
        this.type = type;
        this.typeId = type.typeId();
        this.path = path;
        this.isNew = isNew;
        this.isDeclared = isDeclared;
        isInferredInteger = !isDeclared && (typeId == TypeID.LONG || type.equals(Widening.LARGE_INTEGER));
    }

    @Override
    boolean hasColumnsForPresent(Object value) {
        return switch (typeId) {
            case INTEGER -> !(value instanceof Long number) || number == number.intValue();
            case LONG -> !isNew || value instanceof Long || !(value instanceof Number);
            case DECIMAL -> !isNew || value instanceof BigDecimal || !(value instanceof Number);
            // Only a schema may send other scalars here. Without one, 5 and "5" would be indistinguishable.
            case STRING -> !(value instanceof Number || value instanceof Boolean);
            default -> true;
        };
    }

    @Override
    boolean isOfKind(Object value) {
        return value instanceof Number
                ? Widening.isNumeric(typeId)
                : value instanceof Boolean
                        ? typeId == TypeID.BOOLEAN
                        : !(value instanceof String && Widening.isNumeric(typeId));
    }

    @Override
    @Nullable
    Object nearest(Object value) {
        return typeId == TypeID.STRING && value instanceof String text ? Text.nearest(text) : null;
    }

    @Override
    @Nullable
    Object fillPresent(Object value, ExactValues exact) {
        FieldFindings findings = exact.findings();
        if (findings != null && value instanceof Number number && isWider(number)) {
            findings.widerNumber(path, ValueKind.ofValue(number));
            Object whole = typeId == TypeID.LONG ? Numbers.toInteger(number, true) : convert(number);
            if (whole == null || whole instanceof InexactValue) {
                findings.mismatch(path, ValueKind.ofValue(number));
                exact.add(ExactValues.json(number));
                return null;
            }
            return whole;
        }
        Object held = convert(value);
        if (held == null) {
            throw RecordErrors.mismatch(path, InferredType.nameOf(value), type);
        }
        if (held instanceof InexactValue inexact) {
            if (!isDeclared && isOutgrownBy(value, inexact)) {
                throw RecordErrors.field(
                        path,
                        "has more digits than its column of type " + type + "; "
                                + RecordErrors.redeclare("a wider type"));
            }
            exact.add(inexact.exact());
            return inexact.nearest();
        }
        return held;
    }

    /** Whether a new column would get a wider type for the number than this column, whose type was inferred from integers. */
    private boolean isWider(Number number) {
        return isInferredInteger
                && !(number instanceof Long)
                && ValueKind.ofValue(number).compareTo(ValueKind.of(type)) > 0;
    }

    /** Whether the column loses digits of a number that a wider column would hold. */
    private boolean isOutgrownBy(Object value, InexactValue held) {
        boolean isFloatingPoint =
                (value instanceof Double || value instanceof Float) && Double.isFinite(((Number) value).doubleValue());
        if (type instanceof DecimalType decimal) {
            boolean isRounded = value instanceof BigDecimal && held.nearest() != null;
            return decimal.precision() < Widening.MAX_DECIMAL_DIGITS
                    ? isRounded || isFloatingPoint
                    : isRounded && decimal.scale() < WIDE_SCALE;
        }
        return (typeId == TypeID.INTEGER || typeId == TypeID.LONG) && (isFloatingPoint || value instanceof BigDecimal);
    }

    /** Null if the value is of another kind. */
    private @Nullable Object convert(Object value) {
        return switch (typeId) {
            case BOOLEAN -> value instanceof Boolean ? value : null;
            case INTEGER -> value instanceof Integer ? value : integer(value);
            case LONG -> value instanceof Long ? value : integer(value);
            case FLOAT -> value instanceof Number number ? Numbers.toFloat(number) : null;
            case DOUBLE ->
                value instanceof Double ? value : value instanceof Number number ? Numbers.toDouble(number) : null;
            case DECIMAL -> value instanceof Number number ? Numbers.toDecimal(number, (DecimalType) type) : null;
            case STRING -> value instanceof String text ? Text.requireWhole(text, path) : Promotions.asText(value);
            case BINARY -> value instanceof ByteBuffer ? value : null;
            case FIXED -> value instanceof ByteBuffer bytes ? fixed(bytes) : null;
            case UUID -> value instanceof String text ? uuid(text) : value instanceof UUID ? value : null;
            default -> null;
        };
    }

    /** A fraction shows that the column's type is wrong. Rounding it, or leaving it out, would falsify every sum. */
    private @Nullable Object integer(Object value) {
        if (value instanceof Integer number) {
            return number.longValue();
        }
        if (!(value instanceof Number number)) {
            return null;
        }
        Object whole = Numbers.toInteger(number, typeId == TypeID.LONG);
        if (whole == null) {
            throw RecordErrors.field(
                    path,
                    "has a fraction, but its column has type " + type + "; "
                            + RecordErrors.redeclare("double or decimal(P,S)"));
        }
        return whole;
    }

    private byte[] fixed(ByteBuffer value) {
        if (value.remaining() != ((Types.FixedType) type).length()) {
            throw RecordErrors.mismatch(path, Types.FixedType.ofLength(value.remaining()), type);
        }
        byte[] bytes = new byte[value.remaining()];
        value.duplicate().get(bytes);
        return bytes;
    }

    /** Java also accepts shorter forms, which would come back as another text. */
    private UUID uuid(String text) {
        try {
            UUID id = UUID.fromString(text);
            if (id.toString().equalsIgnoreCase(text)) {
                return id;
            }
        } catch (IllegalArgumentException e) {
            // Reported like a shorter form.
        }
        throw RecordErrors.field(
                path, "is not a valid UUID; correct the producer, or " + RecordErrors.redeclare("string"));
    }
}
