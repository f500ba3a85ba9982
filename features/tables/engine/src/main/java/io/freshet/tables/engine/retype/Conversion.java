// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.columns.Promotions;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/** A rule that derives the value of a column with the right type from the value of the column with the wrong type. */
enum Conversion {
    DAYS,
    SECONDS,
    MILLIS,
    MICROS,
    NANOS,
    /** The same number, or the value that the text spells. */
    LITERAL,
    /** Bytes, or the unscaled value of a decimal in two's complement; as text, in Base64. */
    BYTES;

    private static final int MAX_YEAR = 9999;

    /** Longer text is no number that a column holds. */
    private static final int MAX_NUMBER_LENGTH = 100;

    /** Null if the rule does not apply, or the result would not be exact. */
    @Nullable
    Object apply(Object value, Type type) {
        if (value instanceof List<?> list) {
            return type.isListType() ? applyToAll(list, type.asListType().elementType()) : null;
        }
        try {
            return switch (this) {
                case DAYS -> isWhole(value) && type.typeId() == TypeID.DATE ? date((Number) value) : null;
                case SECONDS -> counted(value, ChronoUnit.SECONDS, type);
                case MILLIS -> counted(value, ChronoUnit.MILLIS, type);
                case MICROS -> counted(value, ChronoUnit.MICROS, type);
                case NANOS -> counted(value, ChronoUnit.NANOS, type);
                case LITERAL -> literal(value, type);
                case BYTES -> bytes(value, type);
            };
        } catch (ArithmeticException | DateTimeException | IllegalArgumentException e) {
            return null;
        }
    }

    private @Nullable Object applyToAll(List<?> list, Type type) {
        List<@Nullable Object> converted = new ArrayList<>(list.size());
        for (Object element : list) {
            Object one = element == null ? null : apply(element, type);
            if (one == null && element != null) {
                return null;
            }
            converted.add(one);
        }
        return converted;
    }

    private static boolean isWhole(Object value) {
        return value instanceof Integer || value instanceof Long;
    }

    private static @Nullable Object date(Number days) {
        LocalDate date = LocalDate.ofEpochDay(days.longValue());
        return date.getYear() < 1 || date.getYear() > MAX_YEAR ? null : date;
    }

    private static @Nullable Object counted(Object value, ChronoUnit unit, Type type) {
        if (!isWhole(value)) {
            return null;
        }
        Duration count = Duration.of(((Number) value).longValue(), unit);
        return type.typeId() == TypeID.STRING
                ? DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(count.toNanos()))
                : timestamp(Instant.EPOCH.plus(count).atOffset(ZoneOffset.UTC), type);
    }

    private static @Nullable Object timestamp(OffsetDateTime time, Type type) {
        if (!(type instanceof Types.TimestampType column)
                || time.getNano() % 1000 != 0
                || time.getYear() < 1
                || time.getYear() > MAX_YEAR) {
            return null;
        }
        OffsetDateTime utc = time.withOffsetSameInstant(ZoneOffset.UTC);
        return column.shouldAdjustToUTC() ? utc : utc.toLocalDateTime();
    }

    private static @Nullable Object literal(Object value, Type type) {
        if (value instanceof LocalDate date && type.typeId() == TypeID.TIMESTAMP) {
            return literal(date.atStartOfDay(), type);
        }
        if (value instanceof LocalDateTime time && type.typeId() == TypeID.TIMESTAMP) {
            return timestamp(time.atOffset(ZoneOffset.UTC), type);
        }
        Object spelled = value instanceof String || value instanceof ByteBuffer ? value : Promotions.asText(value);
        if (!(spelled instanceof String text)) {
            return null;
        }
        return switch (type.typeId()) {
            case STRING -> text;
            case INTEGER -> number(text).intValueExact();
            case LONG -> number(text).longValueExact();
            case DOUBLE -> exactDouble(number(text));
            case DECIMAL -> decimal(number(text), (Types.DecimalType) type);
            case DATE -> LocalDate.parse(text);
            case UUID -> UUID.fromString(text).toString().equalsIgnoreCase(text) ? UUID.fromString(text) : null;
            case TIMESTAMP ->
                timestamp(
                        ((Types.TimestampType) type).shouldAdjustToUTC()
                                ? OffsetDateTime.parse(text)
                                : LocalDateTime.parse(text).atOffset(ZoneOffset.UTC),
                        type);
            default -> null;
        };
    }

    private static BigDecimal number(String text) {
        BigDecimal number = text.length() > MAX_NUMBER_LENGTH ? null : new BigDecimal(text);
        if (number == null || Math.abs((long) number.scale()) > MAX_NUMBER_LENGTH) {
            throw new ArithmeticException("too many digits");
        }
        return number;
    }

    private static @Nullable Object exactDouble(BigDecimal number) {
        return BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0 ? number.doubleValue() : null;
    }

    private static @Nullable Object decimal(BigDecimal number, Types.DecimalType type) {
        BigDecimal scaled = number.setScale(type.scale(), RoundingMode.UNNECESSARY);
        return scaled.precision() > type.precision() ? null : scaled;
    }

    private static @Nullable Object bytes(Object value, Type type) {
        if (value instanceof Record struct && type instanceof Types.DecimalType column) {
            return variableDecimal(struct, column);
        }
        byte[] bytes = value instanceof String text
                ? Base64.getDecoder().decode(text)
                : value instanceof ByteBuffer buffer ? ByteBuffers.toByteArray(buffer) : null;
        if (bytes == null) {
            return null;
        }
        if (type instanceof Types.DecimalType column) {
            return bytes.length > MAX_NUMBER_LENGTH
                    ? null
                    : decimal(new BigDecimal(new BigInteger(bytes), column.scale()), column);
        }
        return type.typeId() == TypeID.BINARY ? ByteBuffer.wrap(bytes) : null;
    }

    /** Debezium's struct for a decimal whose scale is not fixed. */
    private static @Nullable Object variableDecimal(Record struct, Types.DecimalType type) {
        Object unscaled = struct.size() == 2 ? struct.getField("value") : null;
        Object bytes = unscaled == null ? null : bytes(unscaled, Types.BinaryType.get());
        if (!(bytes instanceof ByteBuffer buffer && struct.getField("scale") instanceof Number scale)
                || buffer.remaining() > MAX_NUMBER_LENGTH
                || Math.abs(scale.doubleValue()) > MAX_NUMBER_LENGTH) {
            return null;
        }
        return decimal(new BigDecimal(new BigInteger(ByteBuffers.toByteArray(buffer)), scale.intValue()), type);
    }
}
