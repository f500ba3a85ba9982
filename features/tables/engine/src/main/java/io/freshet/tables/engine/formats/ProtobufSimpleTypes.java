// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.freshet.schemas.formats.protobuf.KnownType;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.formats.protobuf.ProtobufText;
import io.freshet.tables.engine.columns.ColumnLimits.Counter;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.RecordErrors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** The Protobuf types that have one column: scalars, and the messages that stand for one value. */
record ProtobufSimpleTypes(ProtobufMessages messages, TypeMapping mapping) {
    /** Of a decimal whose schema does not give one. Further digits are kept as text. */
    private static final int DEFAULT_SCALE = 18;

    /** Rescaling takes time and memory in proportion to the exponent. */
    private static final int MAX_EXPONENT = 1000;

    /** Characters of JSON that count as one value. Field names come from the schema, so a small record can be a long text. */
    private static final int CHARACTERS_PER_VALUE = 32;

    /** @param parameters of the field, or of the field around a wrapper */
    ProtobufColumn scalar(FieldDescriptor field, Map<String, String> parameters) {
        ProtobufColumn physical = switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> unchanged(Types.IntegerType.get());
            case UINT32, FIXED32 ->
                ProtobufColumn.of(Types.LongType.get(), value -> Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> unchanged(Types.LongType.get());
            case UINT64, FIXED64 -> ProtobufColumn.of(Types.DecimalType.of(20, 0), value -> unsigned((Long) value));
            case FLOAT -> unchanged(Types.FloatType.get());
            case DOUBLE -> unchanged(Types.DoubleType.get());
            case BOOL -> unchanged(Types.BooleanType.get());
            case STRING -> unchanged(Types.StringType.get());
            case BYTES ->
                ProtobufColumn.of(Types.BinaryType.get(), value -> ((ByteString) value).asReadOnlyByteBuffer());
            case ENUM -> ProtobufColumn.of(Types.StringType.get(), ProtobufSimpleTypes::symbol);
            case MESSAGE, GROUP -> throw new IllegalArgumentException(field + " is not a scalar");
        };
        String name = parameters.get("connect.name");
        return name == null || mapping == TypeMapping.V1 ? physical : physical.asLogical(name, parameters);
    }

    /** Null if the message is a struct. */
    @Nullable
    ProtobufColumn known(Descriptor type, Map<String, String> parameters) {
        // The first mapping created structs for the types of Google and Confluent that were registered as references.
        boolean isV1 = mapping == TypeMapping.V1;
        return switch (KnownType.of(type)) {
            case NONE -> null;
            case JSON -> json();
            case TIMESTAMP -> whole(ProtobufColumn.of(Types.TimestampType.withZone(), ProtobufSimpleTypes::timestamp));
            case WRAPPER -> whole(wrapper(type.findFieldByNumber(1), parameters));
            case DATE ->
                isV1
                        ? null
                        : whole(ProtobufColumn.of(
                                Types.DateType.get(), value -> inexactIfText(KnownType.date((Message) value))));
            case TIME_OF_DAY ->
                isV1
                        ? null
                        : whole(ProtobufColumn.of(
                                Types.StringType.get(), value -> KnownType.timeOfDay((Message) value)));
            case DECIMAL ->
                isV1 ? null : whole(ProtobufColumn.of(decimalType(parameters), ProtobufSimpleTypes::decimal));
        };
    }

    /** Any message as JSON text. */
    ProtobufColumn json() {
        return new ProtobufColumn(
                Types.StringType.get(), (value, counter) -> new EmbeddedText(json((Message) value, counter)));
    }

    /** Keeps the whole message as text if it has unknown fields, for which {@code value} has no room. */
    @Nullable
    Object withUnknownFields(@Nullable Object value, Message message, Counter counter) {
        return message.getUnknownFields().isEmpty()
                ? value
                : new InexactValue(
                        value instanceof InexactValue inexact ? inexact.nearest() : value, json(message, counter));
    }

    private String json(Message message, Counter counter) {
        return new ProtobufText(messages, () -> counter.add(1), bytes -> counter.add(bytes / CHARACTERS_PER_VALUE))
                .text(message);
    }

    private ProtobufColumn whole(ProtobufColumn column) {
        return new ProtobufColumn(
                column.type(),
                (value, counter) -> withUnknownFields(column.read(value, counter), (Message) value, counter));
    }

    private ProtobufColumn wrapper(FieldDescriptor field, Map<String, String> parameters) {
        ProtobufColumn inner = scalar(field, parameters);
        return new ProtobufColumn(
                inner.type(), (value, counter) -> inner.read(((Message) value).getField(field), counter));
    }

    private static ProtobufColumn unchanged(Type type) {
        return new ProtobufColumn(type, (value, counter) -> value);
    }

    private static BigDecimal unsigned(long value) {
        return value >= 0 ? BigDecimal.valueOf(value) : new BigDecimal(new BigInteger(Long.toUnsignedString(value)));
    }

    /** A symbol that the schema lacks is its number. */
    private static String symbol(Object value) {
        EnumValueDescriptor symbol = (EnumValueDescriptor) value;
        return symbol.getIndex() < 0 ? Integer.toString(symbol.getNumber()) : symbol.getName();
    }

    private static Object timestamp(Object value) {
        long seconds = (Long) KnownType.field((Message) value, 1);
        int nanos = (Integer) KnownType.field((Message) value, 2);
        try {
            // Columns count microseconds in a long.
            Math.multiplyExact(seconds, 1_000_000L);
            return Instant.ofEpochSecond(seconds, nanos).atOffset(ZoneOffset.UTC);
        } catch (DateTimeException | ArithmeticException e) {
            throw RecordErrors.because("The data contains a timestamp that is out of range: " + seconds + " s");
        }
    }

    private static Type decimalType(Map<String, String> parameters) {
        String precision = parameters.getOrDefault("precision", parameters.get("connect.decimal.precision"));
        Map<String, String> connect = Map.of(
                "scale",
                parameters.getOrDefault("scale", ""),
                "connect.decimal.precision",
                precision == null ? "" : precision);
        return ConnectTypes.find(ConnectTypes.DECIMAL, connect, Types.BinaryType.get())
                .map(ConnectTypes.Logical::type)
                .orElse(ConnectTypes.decimalType(Integer.MAX_VALUE, DEFAULT_SCALE));
    }

    private static Object decimal(Object value) {
        Object decimal = KnownType.decimal((Message) value);
        boolean isExtreme = decimal instanceof BigDecimal number && Math.abs((long) number.scale()) > MAX_EXPONENT;
        return inexactIfText(isExtreme ? decimal.toString() : decimal);
    }

    private static Object inexactIfText(Object value) {
        return value instanceof String text ? new InexactValue(null, text) : value;
    }
}
