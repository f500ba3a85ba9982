// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;

/** Prints options in the order of their numbers, each on one line. */
final class ProtobufOptionText {
    private final ProtobufExtensions extensions;
    private final boolean keepsSourceOptions;
    private long length;

    /** @param keepsSourceOptions whether to print the options that the compiler strips from generated code */
    ProtobufOptionText(ProtobufExtensions extensions, boolean keepsSourceOptions) {
        this.extensions = extensions;
        this.keepsSourceOptions = keepsSourceOptions;
    }

    /** Each as {@code name = value}. */
    List<String> of(Message options) {
        List<String> printed = new ArrayList<>();
        if (options.getSerializedSize() > 0) {
            assignments(extensions.decode(options), "", printed);
        }
        return printed;
    }

    private void assignments(Message options, String prefix, List<String> printed) {
        options.getAllFields().forEach((field, value) -> {
            String name = prefix + (field.isExtension() ? "(" + field.getFullName() + ")" : field.getName());
            if (name.equals("features") && value instanceof Message features) {
                assignments(features, "features.", printed);
            } else {
                values(field, value).forEach(one -> printed.add(counted(name) + " = " + one));
            }
        });
        unknown(options, printed);
    }

    private List<String> values(FieldDescriptor field, Object value) {
        if (!keepsSourceOptions && field.getOptions().getRetention() == FieldOptions.OptionRetention.RETENTION_SOURCE) {
            return List.of();
        }
        List<Object> elements = new ArrayList<>(value instanceof List<?> list ? list : List.of(value));
        if (ProtobufOptions.isMap(field)) {
            FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
            elements.sort(Comparator.comparing(
                    entry -> ((Message) entry).getField(key).toString()));
        }
        return elements.stream()
                .map(one -> one instanceof Message message ? message(message) : counted(scalar(field, one)))
                .toList();
    }

    private String message(Message message) {
        List<String> printed = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            String name = field.isExtension()
                    ? "[" + field.getFullName() + "]"
                    : ProtobufShapes.isGroup(field) ? field.getMessageType().getName() : field.getName();
            values(field, value).forEach(one -> printed.add(counted(name) + ": " + one));
        });
        unknown(message, printed);
        return printed.isEmpty() ? "{}" : "{ " + String.join(", ", printed) + " }";
    }

    /** One byte of a descriptor can stand for a long name. */
    private String counted(String text) {
        length += text.length();
        ProtobufPrinter.requireShort(length);
        return text;
    }

    /** The language has no syntax for options without a definition. This distinguishes them, but does not parse. */
    private static void unknown(Message message, List<String> printed) {
        if (!message.getUnknownFields().isEmpty()) {
            printed.add("? "
                    + Base64.getEncoder()
                            .encodeToString(message.getUnknownFields().toByteArray()));
        }
    }

    static String scalar(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case STRING -> quoted((String) value);
            case BYTES -> '"' + TextFormat.escapeBytes((ByteString) value) + '"';
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            // Unlike Double.toString, these print the same digits on every version of Java.
            case FLOAT -> decimal(NumberOutput.toString((Float) value, true));
            case DOUBLE -> decimal(NumberOutput.toString((Double) value, true));
            case ENUM -> {
                EnumValueDescriptor symbol = (EnumValueDescriptor) value;
                yield symbol.getIndex() < 0 ? Integer.toString(symbol.getNumber()) : symbol.getName();
            }
            default -> value.toString();
        };
    }

    private static String decimal(String text) {
        return text.replace("Infinity", "inf").replace("NaN", "nan");
    }

    static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                quoted.append(TextFormat.escapeBytes(new byte[] {(byte) c}));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
