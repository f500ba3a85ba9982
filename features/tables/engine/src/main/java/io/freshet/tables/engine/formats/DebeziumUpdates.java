// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.RecordErrors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields that an update did not change, and the row that has their values. Debezium writes an update of the primary key as a
 * delete, a tombstone and an insert that has the old key in a header.
 */
final class DebeziumUpdates {
    private static final String OLD_KEY = "__debezium.oldkey";

    /** Connect's default header converter writes a struct as JSON without a schema. */
    private final Decoder oldKeys = new ConnectJsonDecoder(new JsonDecoder(), false);

    /**
     * The keys of the unchanged fields. In a real insert, a value that looks like a placeholder is data.
     *
     * @param operation null if it is unknown
     */
    static Set<String> unchanged(Map<?, ?> row, @Nullable Object operation, Headers headers) {
        boolean isInsert = "r".equals(operation) || ("c".equals(operation) && headers.lastHeader(OLD_KEY) == null);
        return isInsert ? Set.of() : DebeziumPlaceholders.in(row);
    }

    /** An insert or update for an upsert table. INVALID if it needs the old key and that cannot be read. */
    DecodedValue write(
            DebeziumFields row, boolean isOpen, @Nullable Object operation, @Nullable Object before, Headers headers) {
        Set<String> unchanged = unchanged(row.values(), operation, headers);
        Header oldKey = unchanged.isEmpty() ? null : headers.lastHeader(OLD_KEY);
        Change change = oldKey == null || oldKey.value() == null
                ? new Change(Change.Kind.WRITE, before, unchanged)
                : new Change(Change.Kind.WRITE, oldKey(oldKey.value(), row), unchanged, true, Change.NO_POSITION, null);
        return new DecodedValue(DebeziumPlaceholders.without(row.values(), unchanged), row.schema(), isOpen, change);
    }

    private Map<String, @Nullable Object> oldKey(byte[] header, DebeziumFields row) {
        try {
            if (oldKeys.decode(header).value() instanceof Map<?, ?> fields) {
                Map<String, @Nullable Object> key = new LinkedHashMap<>();
                fields.forEach(
                        (name, value) -> key.put(row.keyOf(name.toString()), like(row.get(name.toString()), value)));
                return key;
            }
        } catch (FreshetException | IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw unreadable();
        }
        throw unreadable();
    }

    private static FreshetException unreadable() {
        return RecordErrors.because(
                "The event changes the key and omits unchanged values, but its header " + OLD_KEY
                        + " does not contain the old key as JSON; use Connect's default header.converter, or REPLICA IDENTITY FULL");
    }

    /** The header has no logical types, so a part of the old key gets the type of the same field in the new row. */
    private static @Nullable Object like(@Nullable Object current, @Nullable Object old) {
        if (old instanceof Long count) {
            if (current instanceof LocalDate) {
                return LocalDate.ofEpochDay(count);
            }
            if (current instanceof LocalDateTime time) {
                return LocalDateTime.ofInstant(closest(count, time.toInstant(ZoneOffset.UTC)), ZoneOffset.UTC);
            }
            if (current instanceof OffsetDateTime time) {
                return closest(count, time.toInstant()).atOffset(ZoneOffset.UTC);
            }
        }
        if (current instanceof BigDecimal decimal) {
            return decimal(old, decimal.scale());
        }
        if (old instanceof String text && current instanceof ByteBuffer) {
            return ByteBuffer.wrap(Base64.getDecoder().decode(text));
        }
        return old instanceof String text && current instanceof UUID ? UUID.fromString(text) : old;
    }

    /** The units differ by a factor of 1000, so only one gives a time near that of the new key. */
    private static Instant closest(long count, Instant current) {
        return Stream.of(ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS)
                .map(unit -> Instant.EPOCH.plus(count, unit))
                .min(Comparator.comparing(
                        (Instant time) -> Duration.between(time, current).abs()))
                .orElseThrow();
    }

    private static BigDecimal decimal(@Nullable Object old, int scale) {
        if (old instanceof Map<?, ?> variable && variable.get("scale") instanceof Long ownScale) {
            return decimal(variable.get("value"), Math.toIntExact(ownScale));
        }
        return old instanceof String unscaled
                ? new BigDecimal(new BigInteger(Base64.getDecoder().decode(unscaled)), scale)
                : new BigDecimal(String.valueOf(old));
    }
}
