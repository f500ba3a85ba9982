// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Message;
import io.freshet.schemas.formats.protobuf.KnownType;
import io.freshet.schemas.formats.protobuf.ProtobufInput;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.formats.protobuf.ProtobufOptions;
import io.freshet.tables.engine.columns.ColumnLimits.Counter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Protobuf data contains field numbers, so adding, removing and renaming fields and enum symbols keeps its meaning. So does a type that holds every
 * value of the former one. Giving a number any other type, or a name another number, does not.
 *
 * @param isFromConnect whether fields are identified by name, because Kafka Connect numbers them by position
 * @param conversion of a parsed message of {@code type}
 * @param supersededConversion the same while the subject has a newer version
 */
record ProtobufEncoding(
        ProtobufMessages messages,
        Descriptor type,
        boolean isFromConnect,
        Function<Message, DecodedValue> conversion,
        Function<Message, DecodedValue> supersededConversion)
        implements Encoding {
    @Override
    public Overlap overlap(Encoding older) {
        ProtobufEncoding other = (ProtobufEncoding) older;
        return keepsMeaning(type, other, other.type, new HashSet<>()) ? Overlap.SAME_ROW : Overlap.UNKNOWN;
    }

    private boolean keepsMeaning(Descriptor own, ProtobufEncoding older, Descriptor other, Set<List<Descriptor>> seen) {
        if (!seen.add(List.of(own, other))) {
            return true;
        }
        for (FieldDescriptor field : messages.fields(own)) {
            FieldDescriptor former = older.messages.field(other, field.getNumber());
            boolean isKept = former == null
                    || (isSameField(field, former)
                            && holdsValuesOf(field, former)
                            && (field.getJavaType() != JavaType.MESSAGE
                                    || keepsMeaning(field.getMessageType(), older, former.getMessageType(), seen)));
            if (!isKept) {
                return false;
            }
        }
        return true;
    }

    /** Whether {@code field} reads whatever {@code former} writes as the same value, apart from the fields of a message. */
    private static boolean holdsValuesOf(FieldDescriptor field, FieldDescriptor former) {
        Type from = former.getType();
        return (field.isRepeated() || !former.isRepeated())
                && switch (field.getType()) {
                    case INT64 -> from == Type.INT64 || from == Type.INT32 || from == Type.UINT32;
                    case UINT64 -> from == Type.UINT64 || from == Type.UINT32;
                    case SINT64 -> from == Type.SINT64 || from == Type.SINT32;
                    case STRING, BYTES -> from == Type.STRING || from == Type.BYTES;
                    case ENUM ->
                        from == Type.INT32
                                || (from == Type.ENUM
                                        && field.getEnumType().getValues().stream()
                                                .allMatch(symbol -> isSameSymbol(symbol, former.getEnumType())));
                    default -> from == field.getType();
                };
    }

    /** Whether two fields of one number fill the same column with the same logical type. */
    private boolean isSameField(FieldDescriptor field, FieldDescriptor former) {
        Descriptor own = field.getContainingType();
        Descriptor other = former.getContainingType();
        boolean isSameName = field.getName().equals(former.getName())
                || (!isFromConnect
                        && own.getName().equals(other.getName())
                        && own.findFieldByName(former.getName()) == null
                        && other.findFieldByName(field.getName()) == null);
        return isSameName
                && knownType(field) == knownType(former)
                && ProtobufOptions.parameters(field).equals(ProtobufOptions.parameters(former));
    }

    private static KnownType knownType(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE ? KnownType.of(field.getMessageType()) : KnownType.NONE;
    }

    private static boolean isSameSymbol(EnumValueDescriptor symbol, EnumDescriptor older) {
        EnumValueDescriptor former = older.findValueByNumber(symbol.getNumber());
        EnumValueDescriptor namesake = older.findValueByName(symbol.getName());
        return former == null
                || (namesake == null
                        ? symbol.getType().findValueByName(former.getName()) == null
                        : namesake.getNumber() == symbol.getNumber());
    }

    @Override
    public Reading read(byte[] bytes) {
        Counter parsed = new Counter();
        return new Parsed(
                this, ProtobufInput.parse(messages, type, bytes, 0, (values, depth) -> parsed.add(values), true));
    }

    private record Parsed(ProtobufEncoding encoding, Message message) implements Reading {
        @Override
        public DecodedValue value() {
            return encoding.conversion.apply(message);
        }

        @Override
        public DecodedValue supersededValue() {
            return encoding.supersededConversion.apply(message);
        }

        @Override
        public boolean isComplete() {
            return encoding.isDeclared(message);
        }

        @Override
        public Optional<String> conflict(Reading older) {
            Parsed other = (Parsed) older;
            return Optional.ofNullable(encoding.conflict(message, other.encoding, other.message));
        }
    }

    private boolean isDeclared(Object value) {
        if (!(value instanceof Message message)) {
            return !(value instanceof EnumValueDescriptor symbol) || symbol.getIndex() >= 0;
        }
        for (FieldDescriptor field : messages.fields(message.getDescriptorForType())) {
            boolean hasParts = field.getJavaType() == JavaType.MESSAGE || field.getJavaType() == JavaType.ENUM;
            if (hasParts && !values(message, field).stream().allMatch(this::isDeclared)) {
                return false;
            }
        }
        return message.getUnknownFields().isEmpty();
    }

    private static List<?> values(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return (List<?>) message.getField(field);
        }
        return message.hasField(field) ? List.of(message.getField(field)) : List.of();
    }

    private @Nullable String conflict(Message own, ProtobufEncoding older, Message other) {
        for (FieldDescriptor field : messages.fields(own.getDescriptorForType())) {
            FieldDescriptor former = older.messages.field(other.getDescriptorForType(), field.getNumber());
            if (former == null) {
                continue;
            }
            List<?> values = values(own, field);
            List<?> formerValues = values(other, former);
            if (values.isEmpty() && formerValues.isEmpty()) {
                continue;
            }
            if (!isSameField(field, former)) {
                return field.getName();
            }
            if (field.getJavaType() != JavaType.MESSAGE && holdsValuesOf(field, former)) {
                continue;
            }
            if (values.size() != formerValues.size()) {
                return field.getName();
            }
            for (int i = 0; i < values.size(); i++) {
                if (values.get(i) instanceof Message part && formerValues.get(i) instanceof Message formerPart) {
                    String found = conflict(part, older, formerPart);
                    if (found != null) {
                        return field.getName() + "." + found;
                    }
                } else if (!isSameValue(field, values.get(i), former, formerValues.get(i))) {
                    return field.getName();
                }
            }
        }
        return null;
    }

    private static boolean isSameValue(FieldDescriptor field, Object value, FieldDescriptor former, Object other) {
        if (value instanceof EnumValueDescriptor symbol && other instanceof EnumValueDescriptor formerSymbol) {
            return isSameSymbol(symbol, formerSymbol.getType());
        }
        if (isInteger(field) && isInteger(former)) {
            long number = ((Number) value).longValue();
            return number == ((Number) other).longValue() && (number >= 0 || isSameWhenNegative(field, former));
        }
        return value.equals(other);
    }

    private static boolean isInteger(FieldDescriptor field) {
        return field.getJavaType() == JavaType.INT || field.getJavaType() == JavaType.LONG;
    }

    /** The library returns a large unsigned value as a negative one. */
    private static boolean isSameWhenNegative(FieldDescriptor field, FieldDescriptor former) {
        return field.getType() == former.getType() || !(isUnsigned(field) || isUnsigned(former));
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }
}
