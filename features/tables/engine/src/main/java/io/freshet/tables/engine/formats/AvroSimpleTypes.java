// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.formats.AvroColumns.Node;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Avro's primitive types, enums and fixed types, with their logical types. Avro's parser drops logical types that are invalid. */
final class AvroSimpleTypes {
    /** Holds PostgreSQL's longest numeric. The time to convert a number to digits grows faster than its length. */
    private static final int MAX_DECIMAL_BYTES = 64 << 10;

    /** Rescaling a decimal costs time and memory in proportion to its scale, which takes only a few bytes to write. */
    private static final int MAX_SCALE = 1_000;

    private static final int MAX_FIXED_COLUMN_BYTES = 1 << 20;
    private static final int DURATION_BYTES = 12;
    private static final FieldValues.Names DURATION = FieldValues.Names.of(List.of("months", "days", "milliseconds"));

    private AvroSimpleTypes() {}

    static Node node(Schema schema, TypeMapping mapping) {
        LogicalType logical = schema.getLogicalType();
        if (logical instanceof LogicalTypes.Decimal decimal) {
            return decimal(schema, decimal);
        }
        Node physical = physical(schema);
        if (mapping == TypeMapping.V2) {
            Optional<Node> ofConnect = ofConnect(schema, physical);
            if (ofConnect.isPresent()) {
                return ofConnect.get();
            }
        }
        Node node = logical == null ? null : logical(schema, logical.getName(), mapping);
        return node == null ? physical : node;
    }

    private static Node physical(Schema schema) {
        return switch (schema.getType()) {
            case BOOLEAN -> new Node(Types.BooleanType.get(), AvroInput::readBoolean);
            case INT -> new Node(Types.IntegerType.get(), AvroInput::readInt);
            case LONG -> new Node(Types.LongType.get(), AvroInput::readLong);
            case FLOAT -> new Node(Types.FloatType.get(), AvroInput::readFloat);
            case DOUBLE -> new Node(Types.DoubleType.get(), AvroInput::readDouble);
            case STRING -> new Node(Types.StringType.get(), AvroInput::readString);
            case BYTES -> new Node(Types.BinaryType.get(), input -> ByteBuffer.wrap(input.readBytes()));
            case FIXED -> fixed(schema.getFixedSize());
            case ENUM -> {
                List<String> symbols = schema.getEnumSymbols();
                yield new Node(Types.StringType.get(), input -> symbols.get(input.readIndex(symbols.size())));
            }
            default -> throw new IllegalArgumentException(schema.getType() + " is not a simple type");
        };
    }

    /** Parquet has no fixed type of length 0. */
    private static Node fixed(int size) {
        Type type =
                size == 0 || size > MAX_FIXED_COLUMN_BYTES ? Types.BinaryType.get() : Types.FixedType.ofLength(size);
        return new Node(type, input -> ByteBuffer.wrap(input.readFixed(size)));
    }

    /** Empty unless the schema has the name of a logical type of Kafka Connect. */
    static Optional<Node> ofConnect(Schema schema, Node physical) {
        String name = schema.getProp("connect.name");
        Type type = physical.type();
        if (type == null) {
            return Optional.empty();
        }
        Map<String, String> parameters = new HashMap<>();
        if (name != null && schema.getObjectProp("connect.parameters") instanceof Map<?, ?> given) {
            given.forEach((key, value) -> parameters.put(key.toString(), String.valueOf(value)));
        }
        return ConnectTypes.find(name == null ? schema.getFullName() : name, parameters, type)
                .map(logical -> new Node(logical.type(), input -> {
                    Object value = physical.reader().read(input);
                    Object converted = value == null ? null : logical.convert(value);
                    return converted instanceof BigDecimal number ? bounded(number) : converted;
                }));
    }

    private static @Nullable Node logical(Schema schema, String name, TypeMapping mapping) {
        return switch (name) {
            case "date" -> new Node(Types.DateType.get(), input -> LocalDate.ofEpochDay(input.readInt()));
            case "time-millis" -> time(ChronoUnit.MILLIS, mapping);
            case "time-micros" -> time(ChronoUnit.MICROS, mapping);
            case "timestamp-millis" -> timestamp(ChronoUnit.MILLIS);
            case "timestamp-micros" -> timestamp(ChronoUnit.MICROS);
            case "local-timestamp-millis" -> localTimestamp(ChronoUnit.MILLIS);
            case "local-timestamp-micros" -> localTimestamp(ChronoUnit.MICROS);
            case "uuid" -> uuid(schema);
            default -> mapping == TypeMapping.V1 ? null : logicalOfV2(schema, name);
        };
    }

    private static @Nullable Node logicalOfV2(Schema schema, String name) {
        return switch (name) {
            case "timestamp-nanos" -> timestamp(ChronoUnit.NANOS);
            case "local-timestamp-nanos" -> localTimestamp(ChronoUnit.NANOS);
            case "duration" ->
                schema.getType() == Schema.Type.FIXED && schema.getFixedSize() == DURATION_BYTES ? duration() : null;
            case "big-decimal" -> bigDecimal();
            default -> null;
        };
    }

    /** Text under V2, because Spark cannot read a table that has a time column. */
    private static Node time(ChronoUnit unit, TypeMapping mapping) {
        long perDay = ChronoUnit.DAYS.getDuration().dividedBy(unit.getDuration());
        boolean isText = mapping == TypeMapping.V2;
        return new Node(isText ? Types.StringType.get() : Types.TimeType.get(), input -> {
            long count = input.readLong();
            if (count < 0 || count >= perDay) {
                return new InexactValue(null, Long.toString(count));
            }
            LocalTime time = LocalTime.MIDNIGHT.plus(count, unit);
            return isText ? DateTimeFormatter.ISO_LOCAL_TIME.format(time) : time;
        });
    }

    private static Node timestamp(ChronoUnit unit) {
        return new Node(
                Types.TimestampType.withZone(),
                input -> Instant.EPOCH.plus(input.readLong(), unit).atOffset(ZoneOffset.UTC));
    }

    private static Node localTimestamp(ChronoUnit unit) {
        return new Node(
                Types.TimestampType.withoutZone(),
                input -> LocalDateTime.ofInstant(Instant.EPOCH.plus(input.readLong(), unit), ZoneOffset.UTC));
    }

    private static Node uuid(Schema schema) {
        if (schema.getType() == Schema.Type.STRING) {
            return new Node(Types.UUIDType.get(), input -> ConnectTypes.uuid(input.readString()));
        }
        return new Node(Types.UUIDType.get(), input -> {
            ByteBuffer bytes = ByteBuffer.wrap(input.readFixed(2 * Long.BYTES));
            return new UUID(bytes.getLong(), bytes.getLong());
        });
    }

    /** Three unsigned integers. Their fields have no source, and therefore no ID. */
    private static Node duration() {
        List<NestedField> fields = DURATION.inOrder().stream()
                .map(name -> NestedField.optional(0, name, Types.LongType.get()))
                .toList();
        return new Node(Types.StructType.of(fields), input -> {
            ByteBuffer bytes = ByteBuffer.wrap(input.readFixed(DURATION_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            Object[] parts = new Object[fields.size()];
            for (int i = 0; i < parts.length; i++) {
                parts[i] = Integer.toUnsignedLong(bytes.getInt());
            }
            return new FieldValues(DURATION, parts);
        });
    }

    private static Node decimal(Schema schema, LogicalTypes.Decimal decimal) {
        boolean isFixed = schema.getType() == Schema.Type.FIXED;
        int size = isFixed ? schema.getFixedSize() : 0;
        int scale = decimal.getScale();
        return new Node(
                ConnectTypes.decimalType(decimal.getPrecision(), scale),
                input -> decimal(isFixed ? input.readFixed(size) : input.readBytes(), scale));
    }

    /** The bytes contain the unscaled value as Avro bytes, followed by the scale as an Avro int. */
    private static Node bigDecimal() {
        return new Node(ConnectTypes.decimalType(Integer.MAX_VALUE, MAX_SCALE), input -> {
            AvroInput parts = new AvroInput(input.readBytes());
            Object value = decimal(parts.readBytes(), parts.readInt());
            parts.requireEnd();
            return value;
        });
    }

    private static Object decimal(byte[] unscaled, int scale) {
        return bounded(new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), scale));
    }

    static Object bounded(BigDecimal number) {
        if (number.unscaledValue().bitLength() > MAX_DECIMAL_BYTES * Byte.SIZE) {
            throw RecordErrors.because("The data contains a decimal of more than " + MAX_DECIMAL_BYTES + " bytes");
        }
        return Math.abs((long) number.scale()) > MAX_SCALE ? new InexactValue(null, number.toString()) : number;
    }
}
