// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Compares descriptors, including their custom options, without any code of the registry. */
final class DescriptorComparison {
    private static final Pattern WORD_START = Pattern.compile("_+(.?)");

    private final ExtensionRegistry options = ExtensionRegistry.newInstance();

    /** @param files that define the options, each after its imports */
    DescriptorComparison(List<FileDescriptorProto> files) throws DescriptorValidationException {
        FileDescriptor standard = FileDescriptorProto.getDescriptor().getFile();
        Map<String, FileDescriptor> linked = new HashMap<>(Map.of(standard.getName(), standard));
        for (FileDescriptorProto proto : files) {
            FileDescriptor file = FileDescriptor.buildFrom(
                    proto, proto.getDependencyList().stream().map(linked::get).toArray(FileDescriptor[]::new));
            linked.putIfAbsent(file.getName(), file);
            for (FieldDescriptor option : file.getExtensions()) {
                if (option.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    options.add(option, DynamicMessage.getDefaultInstance(option.getMessageType()));
                } else {
                    options.add(option);
                }
            }
        }
    }

    /** Fails with the text around the first difference. */
    void assertEqual(FileDescriptorProto actual, FileDescriptorProto expected) throws IOException {
        String one = text(actual);
        String other = text(expected);
        int position = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        assertThat(around(one, position)).isEqualTo(around(other, position));
    }

    private static String around(String text, int position) {
        return text.substring(Math.max(0, position - 150), Math.min(text.length(), position + 150));
    }

    /** Omits the file name, the order of imports, the position of map entries, and values that equal their default. */
    private String text(FileDescriptorProto proto) throws IOException {
        FileDescriptorProto.Builder file =
                proto.toBuilder().clearName().clearDependency().clearPublicDependency();
        proto.getDependencyList().stream().sorted().forEach(file::addDependency);
        proto.getPublicDependencyList().forEach(index -> file.addDependency("public " + proto.getDependency(index)));
        file.getMessageTypeBuilderList().forEach(DescriptorComparison::normalizeMessage);
        file.getExtensionBuilderList().forEach(DescriptorComparison::normalizeField);
        Message decoded = DynamicMessage.parseFrom(
                FileDescriptorProto.getDescriptor(), file.build().toByteString(), options);
        return TextFormat.printer()
                .emittingSingleLine(true)
                .printToString(decoded)
                .replace(" options { }", "")
                .replace(" client_streaming: false", "")
                .replace(" server_streaming: false", "");
    }

    private static void normalizeMessage(DescriptorProto.Builder message) {
        message.getFieldBuilderList().forEach(DescriptorComparison::normalizeField);
        message.getExtensionBuilderList().forEach(DescriptorComparison::normalizeField);
        message.getNestedTypeBuilderList().forEach(DescriptorComparison::normalizeMessage);
        List<DescriptorProto> nested = message.getNestedTypeList().stream()
                .sorted(Comparator.comparing(type -> type.getOptions().getMapEntry()))
                .toList();
        message.clearNestedType().addAllNestedType(nested);
    }

    private static void normalizeField(FieldDescriptorProto.Builder field) {
        if (!field.hasJsonName()) {
            field.setJsonName(WORD_START
                    .matcher(field.getName())
                    .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT)));
        }
        if (field.getType().name().matches("TYPE_(FLOAT|DOUBLE)")
                && field.getDefaultValue().matches(".*\\d.*")) {
            field.setDefaultValue(Double.valueOf(field.getDefaultValue()).toString());
        }
        if (field.hasExtendee()) { // an extension always has presence
            field.clearProto3Optional();
        }
    }
}
