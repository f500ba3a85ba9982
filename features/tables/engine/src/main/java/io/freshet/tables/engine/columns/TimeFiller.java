// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types.TimestampType;
import org.jspecify.annotations.Nullable;

/** Fills a date, time or timestamp column. A value that is too precise is truncated, and one that is out of range is clamped. */
final class TimeFiller extends Filler {
    /** The range of SQL, and of the date types of Python and most engines. */
    static final Range SQL_YEARS = Range.ofYears(1, 9999);

    /** What Iceberg's types and its transform {@code hour} can count. */
    static final Range ICEBERG_YEARS = Range.ofYears(-240_000, 240_000);

    /** The years 1973 to 5138 in milliseconds. Current times in seconds, microseconds or nanoseconds are outside. */
    private static final double MIN_PLAUSIBLE_MS = 1e11;

    private static final double MAX_PLAUSIBLE_MS = 1e14;
    private static final LocalDate EPOCH_DAY = LocalDate.of(1970, 1, 1);

    private final Type type;
    private final String path;
    private final @Nullable ChronoUnit unit;
    private final Range range;

    /** Both ends are inclusive. */
    record Range(LocalDateTime min, LocalDateTime max) {
        static Range ofYears(int first, int last) {
            return new Range(
                    LocalDateTime.of(first, 1, 1, 0, 0), LocalDateTime.of(last, 12, 31, 23, 59, 59, 999_999_000));
        }

        /** Compares before it shifts, which could overflow. */
        LocalDateTime clamp(LocalDateTime local, int offsetSeconds) {
            if (local.isBefore(min.plusSeconds(offsetSeconds))) {
                return min;
            }
            return local.isAfter(max.plusSeconds(offsetSeconds)) ? max : local.minusSeconds(offsetSeconds);
        }
    }

    /** @param unit of numbers; null if none is declared */
    TimeFiller(Type type, String path, @Nullable ChronoUnit unit, Range range) {
        this.type = type;
        this.path = path;
        this.unit = unit;
        this.range = range;
    }

    @Override
    Object fillPresent(Object value, ExactValues exact) {
        ParsedDateTime moment = moment(value);
        boolean isTimestamp = type.typeId() == TypeID.TIMESTAMP;
        int shift = isTimestamp ? moment.offsetSeconds() : 0;
        LocalDateTime held = range.clamp(moment.local(), shift)
                .truncatedTo(type.typeId() == TypeID.DATE ? ChronoUnit.DAYS : ChronoUnit.MICROS);
        boolean hasZone = isTimestamp && ((TimestampType) type).shouldAdjustToUTC();
        if (!moment.isExact()
                || !held.plusSeconds(shift).equals(moment.local())
                || (!hasZone && moment.offsetSeconds() != 0)
                || (type.typeId() == TypeID.TIME && !held.toLocalDate().equals(EPOCH_DAY))) {
            exact.add(JsonText.ofScalar(value));
        }
        if (isTimestamp) {
            return hasZone ? held.atOffset(ZoneOffset.UTC) : held;
        }
        return type.typeId() == TypeID.DATE ? held.toLocalDate() : held.toLocalTime();
    }

    private ParsedDateTime moment(Object value) {
        if (value instanceof OffsetDateTime time) {
            return new ParsedDateTime(time.toLocalDateTime(), time.getOffset().getTotalSeconds(), true);
        }
        if (value instanceof String text) {
            return ofText(text);
        }
        if (value instanceof LocalDateTime time) {
            return new ParsedDateTime(time, 0, true);
        }
        if (value instanceof LocalDate date && type.typeId() != TypeID.TIME) {
            return new ParsedDateTime(date.atStartOfDay(), 0, true);
        }
        if (value instanceof LocalTime time && type.typeId() == TypeID.TIME) {
            return new ParsedDateTime(time.atDate(EPOCH_DAY), 0, true);
        }
        if (value instanceof Number number) {
            return ofNumber(number);
        }
        throw RecordErrors.mismatch(path, InferredType.nameOf(value), type);
    }

    /** Eight digits are a date, unless a unit is declared. */
    private ParsedDateTime ofText(String text) {
        ParsedDateTime moment =
                ParsedDateTime.parse(type.typeId() == TypeID.TIME ? EPOCH_DAY + "T" + text.strip() : text);
        Number number = moment == null || unit != null ? Numbers.parse(text) : null;
        if (number != null) {
            return ofNumber(number);
        }
        if (moment == null) {
            throw RecordErrors.field(
                    path,
                    "is not a valid " + type + " in ISO 8601; correct the producer, or "
                            + RecordErrors.redeclare("string"));
        }
        return moment;
    }

    private ParsedDateTime ofNumber(Number number) {
        BigDecimal count = Numbers.decimal(number);
        if (count == null) {
            throw RecordErrors.mismatch(path, InferredType.nameOf(number), type);
        }
        if (unit != null) {
            return ParsedDateTime.ofEpoch(count, unit);
        }
        double ms = number.doubleValue();
        if (type.typeId() == TypeID.TIME || ms < MIN_PLAUSIBLE_MS || ms >= MAX_PLAUSIBLE_MS) {
            throw RecordErrors.field(
                    path,
                    "is a number of unknown unit, but its column has type " + type + "; declare it as " + type
                            + "(s), (ms), (us), (ns) or (days) in " + DeclaredTypes.SETTING);
        }
        return ParsedDateTime.ofEpoch(count, ChronoUnit.MILLIS);
    }
}
