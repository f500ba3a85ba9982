// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.columns.ValueSchema.Declaration;
import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * A value whose fields are identified by name. Two versions yield the same row despite the changes that keep a column: an alias, a wider
 * integer, {@code bytes} for {@code string}, another branch of a union, and a first logical type. A missing field equals null.
 *
 * @param formerTypes by the name of a union's branch, the branches of older versions that it replaces
 */
record NamedReading(DecodedValue value, Map<String, Set<String>> formerTypes) implements Encoding.Reading {
    @Override
    public Optional<String> conflict(Encoding.Reading older) {
        Part own = Part.of(value);
        Part other = Part.of(older.value());
        return isSameRecord(own.source, other.source) ? Optional.ofNullable(conflict(own, other)) : Optional.of("");
    }

    private static boolean isSameRecord(@Nullable Source newer, @Nullable Source older) {
        return newer == null
                || older == null
                || newer.formerNames().contains(older.name())
                || simpleName(newer.name()).equals(simpleName(older.name()));
    }

    static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** A value with what its schema declares about it. */
    private record Part(
            @Nullable Object value,
            @Nullable Type type,
            @Nullable Source source,
            Map<Integer, Source> sources) {
        static Part of(DecodedValue root) {
            ValueSchema schema = Objects.requireNonNull(root.schema());
            return new Part(root.value(), schema.type(), schema.sources().get(ValueSchema.RECORD_ID), schema.sources());
        }

        /** @param name ignored in a list or map */
        Part child(String name, @Nullable Object child) {
            NestedField field = null;
            if (type != null && type.isStructType()) {
                field = type.asStructType().field(name);
            } else if (type != null && type.isNestedType()) {
                List<NestedField> fields = type.asNestedType().fields();
                field = fields.get(fields.size() - 1);
            }
            return field == null
                    ? new Part(child, null, null, sources)
                    : new Part(child, field.type(), sources.get(field.fieldId()), sources);
        }

        Set<String> formerNames() {
            return source == null ? Set.of() : source.formerNames();
        }

        Declaration declaration() {
            Declaration declared = source == null ? null : source.declaration();
            return declared == null ? new Declaration("", false) : declared;
        }

        /** The branch of this union that has the type of {@code single}. */
        Part branchFor(Part single) {
            String name = single.declaration().typeName();
            return declaration().isUnion() && value instanceof Map<?, ?> branches && branches.containsKey(name)
                    ? child(name, branches.get(name))
                    : this;
        }
    }

    private @Nullable String conflict(Part newerPart, Part olderPart) {
        Part newer = newerPart.branchFor(olderPart);
        Part older = olderPart.branchFor(newerPart);
        if (newer.value instanceof Map<?, ?> own && older.value instanceof Map<?, ?> other) {
            return conflict(newer, own, older, other);
        }
        if (newer.value instanceof List<?> own && older.value instanceof List<?> other && own.size() == other.size()) {
            String found = null;
            for (int i = 0; found == null && i < own.size(); i++) {
                found = conflict(newer.child("", own.get(i)), older.child("", other.get(i)));
            }
            return found;
        }
        Object former = normalized(older.value);
        return Objects.equals(normalized(newer.value), former) || isEncodedAs(newer.value, former) ? null : "";
    }

    private @Nullable String conflict(Part newer, Map<?, ?> own, Part older, Map<?, ?> other) {
        boolean isMap = newer.type != null && newer.type.isMapType();
        if (isMap && !own.keySet().equals(other.keySet())) {
            return "";
        }
        Set<Object> unmatched = new HashSet<>(other.keySet());
        for (Map.Entry<?, ?> entry : own.entrySet()) {
            String name = String.valueOf(entry.getKey());
            Part field = newer.child(name, entry.getValue());
            Set<String> formerNames =
                    newer.declaration().isUnion() ? formerTypes.getOrDefault(name, Set.of()) : field.formerNames();
            String former = other.containsKey(name)
                    ? name
                    : unmatched.stream()
                            .map(String::valueOf)
                            .filter(one -> formerNames.contains(one)
                                    || older.child(one, null).formerNames().contains(name))
                            .findFirst()
                            .orElse(name);
            unmatched.remove(former);
            String found = conflict(field, older.child(former, other.get(former)));
            if (found != null) {
                return isMap ? "" : name + (found.isEmpty() ? "" : "." + found);
            }
        }
        return unmatched.stream()
                .filter(name -> other.get(name) != null)
                .map(String::valueOf)
                .findFirst()
                .orElse(null);
    }

    /** Whether {@code plain} is the number or the bytes to which a logical type has given the meaning {@code logical}. */
    private static boolean isEncodedAs(@Nullable Object logical, @Nullable Object plain) {
        if (logical instanceof BigDecimal decimal && plain instanceof ByteBuffer bytes && bytes.hasRemaining()) {
            byte[] unscaled = new byte[bytes.remaining()];
            bytes.duplicate().get(unscaled);
            return decimal.unscaledValue().equals(new BigInteger(unscaled));
        }
        if (!(plain instanceof Long count)) {
            return false;
        }
        if (logical instanceof LocalDate date) {
            return date.toEpochDay() == count;
        }
        Object zoned = logical instanceof LocalDateTime local ? local.atOffset(ZoneOffset.UTC) : logical;
        return zoned instanceof OffsetDateTime time
                && Stream.of(ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS)
                        .anyMatch(unit -> Instant.EPOCH.plus(count, unit).equals(time.toInstant()));
    }

    private static @Nullable Object normalized(@Nullable Object value) {
        if (value instanceof Integer number) {
            return number.longValue();
        }
        return value instanceof String || value instanceof UUID
                ? ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8))
                : value;
    }
}
