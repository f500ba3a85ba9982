// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses one file as registries store it: as text, or as a descriptor in Base64. The libraries recurse into nested declarations and
 * copy the enclosing names for each one, so depth and names are limited before they run.
 */
final class ProtobufSource {
    static final int MAX_DEPTH = 64;
    static final int MAX_NAME_LENGTH = 1024;
    static final String EDITION_2024_KEYWORDS =
            "it uses 'export', 'local' or 'import option' of edition 2024, which are not supported; remove them";
    static final String GROUP_EXTENSION = "it declares a group as an extension, which is not supported; use a message";

    private static final String NEITHER = "it is neither a .proto file nor a descriptor in Base64";
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\s]++");

    private ProtobufSource() {}

    static boolean isDescriptor(String text) {
        return BASE64.matcher(text).matches();
    }

    /** Only what affects the data. Throws the unchecked exceptions of the parsers. */
    static FileDescriptorProto parse(String name, String text) {
        if (isDescriptor(text)) {
            return named(name, fromBase64(text));
        }
        ProtobufTokens tokens = new ProtobufTokens(text);
        return named(name, ProtobufFile.of(ProtobufElements.parse(name, tokens), tokens.edition()));
    }

    /** Everything but comments. Throws the unchecked exceptions of the parsers. */
    static FileDescriptorProto parseFully(String name, String text, ProtobufOptionValues options) {
        if (isDescriptor(text)) {
            FileDescriptorProto file = fromBase64(text);
            if (file.getMessageTypeCount() == 0
                    && !file.hasSyntax()
                    && !file.getUnknownFields().isEmpty()) {
                throw new IllegalArgumentException(NEITHER);
            }
            return named(name, file.toBuilder().clearSourceCodeInfo().build());
        }
        ProtobufTokens tokens = new ProtobufTokens(text);
        if (tokens.extendsWithGroup()) {
            throw new IllegalArgumentException(GROUP_EXTENSION);
        }
        ProtoFileElement parsed = ProtobufElements.parse(name, tokens);
        return named(
                name, ProtobufDetails.add(parsed, named(name, ProtobufFile.of(parsed, tokens.edition())), options));
    }

    private static FileDescriptorProto named(String name, FileDescriptorProto file) {
        requireShort(file.getPackage());
        requireShortNames(file.getPackage(), file.getMessageTypeList(), file.getExtensionList());
        file.getEnumTypeList().forEach(type -> requireShort(type.getName()));
        file.getServiceList().forEach(service -> requireShort(service.getName()));
        return file.toBuilder().setName(name).build();
    }

    private static FileDescriptorProto fromBase64(String text) {
        try {
            byte[] descriptor = Base64.getMimeDecoder().decode(text);
            ProtobufSize.checkDescriptor(descriptor);
            return FileDescriptorProto.parseFrom(descriptor);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(NEITHER, e);
        }
    }

    private static void requireShortNames(
            String scope, List<DescriptorProto> messages, List<FieldDescriptorProto> fields) {
        for (FieldDescriptorProto field : fields) {
            requireShort(field.getName());
            requireShort(field.getTypeName());
            // The library needs quadratic time for the digits of a number.
            if (field.getDefaultValue().length() > MAX_NAME_LENGTH
                    && field.getType() != FieldDescriptorProto.Type.TYPE_STRING
                    && field.getType() != FieldDescriptorProto.Type.TYPE_BYTES) {
                throw new IllegalArgumentException("the default of the field " + field.getName() + " is too long");
            }
        }
        for (DescriptorProto message : messages) {
            String name = scope + "." + message.getName();
            requireShort(name);
            message.getEnumTypeList().forEach(type -> requireShort(type.getName()));
            requireShortNames(name, message.getNestedTypeList(), message.getFieldList());
            requireShortNames(name, List.of(), message.getExtensionList());
        }
    }

    private static void requireShort(String name) {
        if (name.length() > MAX_NAME_LENGTH
                || name.chars().filter(c -> c == '.').count() > MAX_DEPTH) {
            throw longName();
        }
    }

    static IllegalArgumentException longName() {
        return new IllegalArgumentException(
                "it has a name of more than " + MAX_NAME_LENGTH + " characters or " + MAX_DEPTH + " parts");
    }
}
