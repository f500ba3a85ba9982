// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.InexactValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.DecimalType;
import org.jspecify.annotations.Nullable;

/**
 * The logical types of Kafka Connect and Debezium, in every format. Those that are not listed keep their physical type: JSON, XML,
 * enums, bits, geometries, vectors, years, durations and times of day with an offset.
 */
final class ConnectTypes {
    static final String DECIMAL = "org.apache.kafka.connect.data.Decimal";
    static final String VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

    private static final int MAX_DIGITS = 38;

    /** Of a column whose source type is wider than any decimal. It leaves 20 digits for the integer part, which hold any long. */
    private static final int WIDE_SCALE = 18;

    private ConnectTypes() {}

    /** A column type, and the conversion of physical values to it. */
    record Logical(Type type, Function<Object, @Nullable Object> conversion) {
        /** Returns an {@link InexactValue} for a value that the type does not have, such as an infinite date. */
        @Nullable
        Object convert(Object physicalValue) {
            return conversion.apply(physicalValue);
        }
    }

    /**
     * Empty if the name is unknown, does not apply to the physical type, or needs no conversion.
     *
     * @param name of the Connect schema
     * @param parameters of the Connect schema
     */
    static Optional<Logical> find(String name, Map<String, String> parameters, Type physical) {
        return Optional.ofNullable(
                switch (name) {
                    case DECIMAL -> physical.typeId() == TypeID.BINARY ? decimal(parameters) : null;
                    case VARIABLE_DECIMAL -> isVariableDecimal(physical) ? variableDecimal() : null;
                    case "io.debezium.data.Uuid" ->
                        physical.typeId() == TypeID.STRING
                                ? new Logical(Types.UUIDType.get(), value -> uuid((String) value))
                                : null;
                    default -> ConnectTimes.find(name, physical.typeId());
                });
    }

    private static @Nullable Logical decimal(Map<String, String> parameters) {
        Integer scale = number(parameters.get("scale"));
        if (scale == null) {
            return null;
        }
        Integer precision = number(parameters.get("connect.decimal.precision"));
        return new Logical(
                decimalType(precision == null || precision < 1 ? Integer.MAX_VALUE : precision, scale),
                value -> value instanceof BigDecimal ? value : decimal((ByteBuffer) value, scale));
    }

    /** Databases also allow negative scales, and scales above the precision. */
    static DecimalType decimalType(int precision, int scale) {
        int fraction = Math.max(scale, 0);
        long digits = Math.max((long) precision - scale, 0) + fraction;
        return digits <= MAX_DIGITS
                ? DecimalType.of((int) digits, fraction)
                : DecimalType.of(MAX_DIGITS, Math.min(fraction, WIDE_SCALE));
    }

    private static @Nullable Integer number(@Nullable String text) {
        try {
            return text == null ? null : Integer.valueOf(text.strip());
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static BigDecimal decimal(ByteBuffer unscaled, int scale) {
        byte[] bytes = new byte[unscaled.remaining()];
        unscaled.duplicate().get(bytes);
        return new BigDecimal(bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes), scale);
    }

    private static boolean isVariableDecimal(Type physical) {
        return physical.isStructType()
                && physical.asStructType().fields().size() == 2
                && physical.asStructType().fieldType("scale") instanceof Types.IntegerType
                && physical.asStructType().fieldType("value") instanceof Types.BinaryType;
    }

    private static Logical variableDecimal() {
        return new Logical(
                DecimalType.of(MAX_DIGITS, WIDE_SCALE),
                value -> value instanceof Map<?, ?> fields && fields.get("value") instanceof ByteBuffer unscaled
                        ? decimal(unscaled, fields.get("scale") instanceof Number scale ? scale.intValue() : 0)
                        : null);
    }

    static Object uuid(String text) {
        try {
            // Java also accepts shorter forms, which would be read back as a different text.
            UUID id = UUID.fromString(text);
            return id.toString().equalsIgnoreCase(text) ? id : new InexactValue(null, text);
        } catch (IllegalArgumentException e) {
            return new InexactValue(null, text);
        }
    }
}
