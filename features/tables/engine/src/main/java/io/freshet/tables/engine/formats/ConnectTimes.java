// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.formats.ConnectTypes.Logical;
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
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** The dates, times and timestamps among {@link ConnectTypes}. */
final class ConnectTimes {
    private static final String INFINITY = "infinity";
    private static final String NEGATIVE_INFINITY = "-infinity";

    // The counts by which the PostgreSQL driver, and therefore Debezium, represents infinite timestamps, whatever the
    // unit.
    private static final long INFINITE_COUNT = 9223372036825200000L;
    private static final long NEGATIVE_INFINITE_COUNT = -9223372036832400000L;

    // Debezium computes the day of an infinite date with an overflow, whose result depends on its version.
    private static final Set<Long> INFINITE_DAYS = Set.of(2146033979L, -2147472692L);
    private static final long NEGATIVE_INFINITE_DAY = -2147472691L;

    // Stand for infinity in columns: comparisons keep their results, and every query engine can display them.
    private static final LocalDateTime LATEST = LocalDateTime.of(9999, 12, 31, 23, 59, 59, 999_999_000);
    private static final LocalDateTime EARLIEST = LocalDateTime.of(1, 1, 1, 0, 0);

    private ConnectTimes() {}

    static @Nullable Logical find(String name, TypeID physical) {
        return switch (physical) {
            case INTEGER, LONG -> ofCount(name);
            case STRING -> ofText(name);
            default -> null;
        };
    }

    private static @Nullable Logical ofCount(String name) {
        return switch (name) {
            case "org.apache.kafka.connect.data.Date", "io.debezium.time.Date" ->
                counted(Types.DateType.get(), ConnectTimes::date);
            case "org.apache.kafka.connect.data.Time", "io.debezium.time.Time" -> time(ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTime" -> time(ChronoUnit.MICROS);
            case "io.debezium.time.NanoTime" -> time(ChronoUnit.NANOS);
            case "org.apache.kafka.connect.data.Timestamp" ->
                counted(
                        Types.TimestampType.withZone(),
                        count -> timestamp(count, ChronoUnit.MILLIS, time -> time.atOffset(ZoneOffset.UTC)));
            case "io.debezium.time.Timestamp" -> localTimestamp(ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTimestamp" -> localTimestamp(ChronoUnit.MICROS);
            case "io.debezium.time.NanoTimestamp" -> localTimestamp(ChronoUnit.NANOS);
            default -> null;
        };
    }

    private static @Nullable Logical ofText(String name) {
        return switch (name) {
            case "io.debezium.time.ZonedTimestamp" ->
                parsed(Types.TimestampType.withZone(), OffsetDateTime::parse, time -> time.atOffset(ZoneOffset.UTC));
            case "io.debezium.time.IsoTimestamp" ->
                parsed(
                        Types.TimestampType.withoutZone(),
                        text -> LocalDateTime.parse(text, DateTimeFormatter.ISO_DATE_TIME),
                        time -> time);
            case "io.debezium.time.IsoDate" ->
                parsed(
                        Types.DateType.get(),
                        text -> LocalDate.parse(text, DateTimeFormatter.ISO_DATE),
                        LocalDateTime::toLocalDate);
            case "io.debezium.time.IsoTime" ->
                parsed(
                        Types.StringType.get(),
                        text -> DateTimeFormatter.ISO_LOCAL_TIME.format(
                                LocalTime.parse(text, DateTimeFormatter.ISO_TIME)),
                        time -> null);
            default -> null;
        };
    }

    private static Logical counted(Type type, LongFunction<Object> conversion) {
        return new Logical(type, value -> conversion.apply(((Number) value).longValue()));
    }

    private static Object date(long days) {
        if (days == NEGATIVE_INFINITE_DAY) {
            return new InexactValue(EARLIEST.toLocalDate(), NEGATIVE_INFINITY);
        }
        if (INFINITE_DAYS.contains(days)) {
            return new InexactValue(LATEST.toLocalDate(), INFINITY);
        }
        return days == (int) days ? LocalDate.ofEpochDay(days) : new InexactValue(null, Long.toString(days));
    }

    /** Text, because Spark cannot read a table with a time column. It also holds PostgreSQL's 24:00:00 and MySQL's -838:59:59. */
    private static Logical time(ChronoUnit unit) {
        return counted(Types.StringType.get(), count -> hours(Duration.of(count, unit)));
    }

    private static String hours(Duration time) {
        Duration length = time.abs();
        return (time.isNegative() ? "-" : "")
                + (length.toHours() < 10 ? "0" : "")
                + length.toHours()
                + DateTimeFormatter.ISO_LOCAL_TIME
                        .format(LocalTime.MIDNIGHT.plus(length.minusHours(length.toHours())))
                        .substring(2);
    }

    private static Logical localTimestamp(ChronoUnit unit) {
        return counted(Types.TimestampType.withoutZone(), count -> timestamp(count, unit, time -> time));
    }

    private static Object timestamp(long count, ChronoUnit unit, Function<LocalDateTime, Object> ofUtc) {
        if (count == INFINITE_COUNT || count == Long.MAX_VALUE) {
            return new InexactValue(ofUtc.apply(LATEST), INFINITY);
        }
        if (count == NEGATIVE_INFINITE_COUNT || count == Long.MIN_VALUE) {
            return new InexactValue(ofUtc.apply(EARLIEST), NEGATIVE_INFINITY);
        }
        return ofUtc.apply(LocalDateTime.ofInstant(Instant.EPOCH.plus(count, unit), ZoneOffset.UTC));
    }

    private static Logical parsed(
            Type type, Function<String, Object> parser, Function<LocalDateTime, @Nullable Object> ofLimit) {
        return new Logical(type, value -> {
            String text = (String) value;
            if (text.equalsIgnoreCase(INFINITY) || text.equalsIgnoreCase(NEGATIVE_INFINITY)) {
                return new InexactValue(ofLimit.apply(text.startsWith("-") ? EARLIEST : LATEST), text);
            }
            try {
                return parser.apply(text);
            } catch (DateTimeException e) {
                return new InexactValue(null, text);
            }
        });
    }
}
