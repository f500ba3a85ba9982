// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.DecimalType;

/** Puts a value that has no parts into its column, if the column then holds that very value. */
final class SimpleFiller extends Filler {
    private final Type type;
    private final String path;

    SimpleFiller(Type type, String path) {
        this.type = type;
        this.path = path;
    }

    @Override
    boolean hasColumnsForPresent(Object value) {
        return switch (type.typeId()) {
            case BOOLEAN -> value instanceof Boolean;
            case INTEGER, LONG -> value instanceof Long || value instanceof Integer;
            case FLOAT, DOUBLE, DECIMAL -> value instanceof Number;
            default -> !(value instanceof Number || value instanceof Boolean);
        };
    }

    @Override
    public Object fillPresent(Object value) {
        try {
            return switch (type.typeId()) {
                case BOOLEAN -> (Boolean) value;
                case INTEGER -> Math.toIntExact(whole(value));
                case LONG -> whole(value);
                case FLOAT -> exactFloat(value);
                case DOUBLE -> exactDouble(value);
                case DECIMAL -> decimal(value, (DecimalType) type);
                case STRING -> Text.requireWhole((String) value, path);
                case BINARY -> (ByteBuffer) value;
                case FIXED -> fixed((ByteBuffer) value, ((Types.FixedType) type).length());
                case DATE -> value instanceof LocalDate date ? date : LocalDate.parse((String) value);
                case TIME ->
                    (value instanceof LocalTime time ? time : LocalTime.parse((String) value))
                            .truncatedTo(ChronoUnit.MICROS);
                case TIMESTAMP -> timestamp(value);
                case UUID -> value instanceof UUID id ? id : uuid((String) value);
                default -> throw new ClassCastException("Unsupported column type " + type);
            };
        } catch (ClassCastException | ArithmeticException | DateTimeException | IllegalArgumentException e) {
            throw Unfit.field(path, "has a value that cannot be stored in a column of type " + type);
        }
    }

    private static long whole(Object value) {
        return value instanceof Integer number ? number : (Long) value;
    }

    private static double exactDouble(Object value) {
        double number = ((Number) value).doubleValue();
        if (!(value instanceof Double || value instanceof Float)
                && new BigDecimal(value.toString()).compareTo(new BigDecimal(number)) != 0) {
            throw new ArithmeticException("the value cannot be represented exactly as a double");
        }
        return number;
    }

    private static float exactFloat(Object value) {
        double number = exactDouble(value);
        if (Double.compare((float) number, number) != 0) {
            throw new ArithmeticException("the value cannot be represented exactly as a float");
        }
        return (float) number;
    }

    private static BigDecimal decimal(Object value, DecimalType type) {
        BigDecimal number = value instanceof BigDecimal exact
                ? exact
                : value instanceof BigInteger whole ? new BigDecimal(whole) : new BigDecimal(value.toString());
        BigDecimal scaled = number.setScale(type.scale(), RoundingMode.UNNECESSARY);
        if (scaled.precision() > type.precision()) {
            throw new ArithmeticException("too many digits");
        }
        return scaled;
    }

    private static byte[] fixed(ByteBuffer value, int length) {
        byte[] bytes = new byte[value.remaining()];
        value.duplicate().get(bytes);
        if (bytes.length != length) {
            throw new IllegalArgumentException("wrong length");
        }
        return bytes;
    }

    /** Columns count microseconds, and all of UTC. */
    private Object timestamp(Object value) {
        if (((Types.TimestampType) type).shouldAdjustToUTC()) {
            OffsetDateTime time = value instanceof OffsetDateTime known ? known : OffsetDateTime.parse((String) value);
            return time.withOffsetSameInstant(ZoneOffset.UTC).truncatedTo(ChronoUnit.MICROS);
        }
        LocalDateTime time = value instanceof LocalDateTime known ? known : LocalDateTime.parse((String) value);
        return time.truncatedTo(ChronoUnit.MICROS);
    }

    /** Java also takes shorter forms, which would come back as another text. */
    private static UUID uuid(String text) {
        UUID id = UUID.fromString(text);
        if (!id.toString().equalsIgnoreCase(text)) {
            throw new IllegalArgumentException("not a UUID");
        }
        return id;
    }
}
