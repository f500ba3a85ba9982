// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.OptionPrimitive;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes the options in a text as the compiler does. */
final class ProtobufOptionValues {
    private final @Nullable ProtobufExtensions extensions;
    private boolean skipped;

    /** @param extensions null to skip custom options, whose definitions are known only once the file is linked */
    ProtobufOptionValues(@Nullable ProtobufExtensions extensions) {
        this.extensions = extensions;
    }

    boolean skippedCustomOptions() {
        return skipped;
    }

    /**
     * Replaces the options of an element of a descriptor.
     *
     * @param scope the full name of the element, from which the names of custom options are resolved
     */
    void set(Message.Builder element, List<OptionElement> options, String scope) {
        FieldDescriptor slot = element.getDescriptorForType().findFieldByName("options");
        element.clearField(slot);
        if (options.isEmpty()) {
            return;
        }
        Message.Builder values = DynamicMessage.newBuilder(slot.getMessageType());
        for (OptionElement option : options) {
            try {
                assign(values, name(option), option.getValue(), scope);
            } catch (IllegalArgumentException e) {
                throw invalid(option, scope, e);
            }
        }
        try {
            ByteString bytes = values.buildPartial().toByteString();
            element.setField(
                    slot, element.newBuilderForField(slot).mergeFrom(bytes).buildPartial());
        } catch (InvalidProtocolBufferException e) {
            throw invalid(options.get(0), scope, e);
        }
    }

    private static IllegalArgumentException invalid(OptionElement option, String scope, Exception cause) {
        return new IllegalArgumentException(
                "the option " + name(option) + (scope.isEmpty() ? "" : " of " + scope) + " is invalid: "
                        + cause.getMessage(),
                cause);
    }

    private static String name(OptionElement option) {
        return option.isParenthesized() && !option.getName().startsWith("(")
                ? "(" + option.getName() + ")"
                : option.getName();
    }

    private void assign(Message.Builder message, String name, Object value, String scope) {
        boolean isCustom = name.startsWith("(") || name.startsWith("[");
        if (isCustom && extensions == null) {
            skipped = true;
            return;
        }
        Descriptor type = message.getDescriptorForType();
        if (isCustom) {
            put(message, extension(type, name.substring(1, name.length() - 1), scope), value, scope);
            return;
        }
        String[] path = name.split("\\.", -1);
        if (path.length > ProtobufSource.MAX_DEPTH) {
            throw ProtobufSource.longName();
        }
        Message.Builder parent = message;
        for (int i = 0; i < path.length - 1; i++) {
            parent = child(parent, field(parent.getDescriptorForType(), path[i]));
        }
        put(parent, field(parent.getDescriptorForType(), path[path.length - 1]), value, scope);
    }

    private FieldDescriptor extension(Descriptor type, String name, String scope) {
        FieldDescriptor field = Objects.requireNonNull(extensions).find(name, scope);
        if (field == null || !field.getContainingType().equals(type)) {
            throw new IllegalArgumentException(
                    name + " is not an extension of " + type.getFullName() + "; import the file that defines it");
        }
        return field;
    }

    private static FieldDescriptor field(Descriptor type, String name) {
        FieldDescriptor field = type.findFieldByName(name);
        if (field == null) {
            FieldDescriptor group = type.findFieldByName(name.toLowerCase(Locale.ROOT));
            if (group == null || group.getType() != FieldDescriptor.Type.GROUP) {
                throw new IllegalArgumentException(type.getFullName() + " has no field " + name);
            }
            return group;
        }
        return field;
    }

    private static Message.Builder child(Message.Builder parent, FieldDescriptor field) {
        if (field.isRepeated() || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            throw new IllegalArgumentException(field.getName() + " is not a single message");
        }
        return parent.getFieldBuilder(field);
    }

    private void put(Message.Builder message, FieldDescriptor field, Object value, String scope) {
        if (value instanceof OptionPrimitive primitive) {
            put(message, field, primitive.getValue(), scope);
        } else if (value instanceof List<?> list) {
            list.forEach(element -> put(message, field, element, scope));
        } else if (value instanceof OptionElement nested) {
            assign(child(message, field), name(nested), nested.getValue(), scope);
        } else if (value instanceof Map<?, ?> entries) {
            boolean isElement = field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            Message.Builder child = isElement ? message.newBuilderForField(field) : child(message, field);
            entries.forEach((name, element) -> assign(child, name.toString(), element, scope));
            if (isElement) {
                message.addRepeatedField(field, child.buildPartial());
            }
        } else if (field.isRepeated()) {
            message.addRepeatedField(field, scalar(field, value.toString()));
        } else if (message.hasField(field)) {
            throw new IllegalArgumentException(field.getName() + " is set twice");
        } else {
            message.setField(field, scalar(field, value.toString()));
        }
    }

    private static Object scalar(FieldDescriptor field, String text) {
        try {
            return switch (field.getType()) {
                case STRING -> ProtobufTokens.string(text);
                case BYTES -> ProtobufTokens.bytes(text);
                case INT32, SINT32, SFIXED32 -> integer(text, 32, true).intValue();
                case UINT32, FIXED32 -> integer(text, 32, false).intValue();
                case INT64, SINT64, SFIXED64 -> integer(text, 64, true).longValue();
                case UINT64, FIXED64 -> integer(text, 64, false).longValue();
                case FLOAT -> Float.valueOf(decimal(text));
                case DOUBLE -> Double.valueOf(decimal(text));
                case BOOL -> flag(text);
                case ENUM -> symbol(field.getEnumType(), text);
                case MESSAGE, GROUP -> throw new IllegalArgumentException("a message is written in braces");
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    field.getName() + " needs a value of type "
                            + field.getType().name().toLowerCase(Locale.ROOT) + ", not '"
                            + text.substring(0, Math.min(text.length(), 100)) + "'",
                    e);
        }
    }

    private static BigInteger integer(String text, int bits, boolean isSigned) {
        if (text.length() > 32) {
            throw new NumberFormatException("too long");
        }
        String digits = text.replaceFirst("^(-?)0[xX]", "$1");
        BigInteger value = new BigInteger(digits, digits.length() < text.length() ? 16 : 10);
        if (isSigned ? value.bitLength() >= bits : value.signum() < 0 || value.bitLength() > bits) {
            throw new NumberFormatException("out of range");
        }
        return value;
    }

    private static String decimal(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "inf", "infinity" -> "Infinity";
            case "-inf", "-infinity" -> "-Infinity";
            case "nan", "-nan" -> "NaN";
            default -> text;
        };
    }

    private static boolean flag(String text) {
        return switch (text) {
            case "true", "True", "t", "1" -> true;
            case "false", "False", "f", "0" -> false;
            default -> throw new IllegalArgumentException("not a boolean");
        };
    }

    private static EnumValueDescriptor symbol(EnumDescriptor type, String text) {
        EnumValueDescriptor value = type.findValueByName(text);
        return value != null
                ? value
                : type.findValueByNumberCreatingIfUnknown(
                        integer(text, 32, true).intValue());
    }
}
