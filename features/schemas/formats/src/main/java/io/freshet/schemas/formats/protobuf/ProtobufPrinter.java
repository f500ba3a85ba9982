// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Prints a linked descriptor as a .proto file, with fully qualified type names. */
final class ProtobufPrinter {
    private static final int MAX_LENGTH = 8 << 20;

    private final StringBuilder out = new StringBuilder();
    private final ProtobufOptionText options;
    private final boolean isIdentity;
    private final String syntax;
    private int depth;

    private ProtobufPrinter(FileDescriptor file, ProtobufExtensions extensions, boolean isIdentity) {
        this.isIdentity = isIdentity;
        options = new ProtobufOptionText(extensions, !isIdentity);
        syntax =
                file.toProto().getSyntax().isEmpty() ? "proto2" : file.toProto().getSyntax();
        file(file);
    }

    /** Declares the entries of a map as a message if that keeps the indexes of the messages after it. */
    static String text(FileDescriptor file, ProtobufExtensions extensions) {
        return new ProtobufPrinter(file, extensions, false).out.toString();
    }

    /** The same for a text and for the descriptor that the compiler generates from it. */
    static String declarations(FileDescriptor file, ProtobufExtensions extensions) {
        return new ProtobufPrinter(file, extensions, true).out.toString();
    }

    static void requireShort(long length) {
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "it has more than " + MAX_LENGTH + " characters with fully qualified names");
        }
    }

    private void file(FileDescriptor file) {
        FileDescriptorProto proto = file.toProto();
        line(
                syntax.equals("editions")
                        ? "edition = \"" + proto.getEdition().name().replace("EDITION_", "") + "\";"
                        : "syntax = \"" + syntax + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        imports(proto);
        paragraph();
        statements(proto.getOptions());
        file.getMessageTypes().forEach(this::message);
        file.getEnumTypes().forEach(this::symbols);
        extensions(file.getExtensions());
        file.getServices().forEach(this::service);
        if (out.charAt(out.length() - 2) == '\n') {
            out.setLength(out.length() - 1);
        }
    }

    /** Wire reports each kind of import separately, so their order is kept only within a kind. */
    private void imports(FileDescriptorProto proto) {
        String[] kinds = new String[proto.getDependencyCount()];
        proto.getWeakDependencyList().forEach(index -> kinds[index] = "weak ");
        proto.getPublicDependencyList().forEach(index -> kinds[index] = "public ");
        paragraph();
        for (String kind : List.of("", "weak ", "public ")) {
            for (int i = 0; i < kinds.length; i++) {
                if (kind.equals(Objects.requireNonNullElse(kinds[i], ""))) {
                    line("import " + kind + ProtobufOptionText.quoted(proto.getDependency(i)) + ";");
                }
            }
        }
    }

    private void message(Descriptor message) {
        paragraph();
        open("message " + message.getName());
        body(message);
        close();
    }

    private void body(Descriptor message) {
        DescriptorProto proto = message.toProto();
        statements(proto.getOptions());
        Set<Descriptor> declared = new HashSet<>(ProtobufShapes.declaredTypes(message));
        if (!isIdentity) {
            int last = declared.stream().mapToInt(Descriptor::getIndex).max().orElse(0);
            message.getNestedTypes().subList(0, last).stream()
                    .filter(type -> type.getOptions().getMapEntry())
                    .forEach(declared::add);
        }
        for (FieldDescriptor field : message.getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            if (choice == null) {
                field(field, declared);
            } else if (choice.getField(0).equals(field)) {
                open("oneof " + choice.getName());
                statements(choice.toProto().getOptions());
                choice.getFields().forEach(member -> field(member, declared));
                close();
            }
        }
        for (DescriptorProto.ExtensionRange range : proto.getExtensionRangeList()) {
            line("extensions " + range(range.getStart(), range.getEnd() - 1, ProtobufRules.MAX_FIELD_NUMBER)
                    + brackets(options.of(range.getOptions())) + ";");
        }
        for (DescriptorProto.ReservedRange range : proto.getReservedRangeList()) {
            line("reserved " + range(range.getStart(), range.getEnd() - 1, ProtobufRules.MAX_FIELD_NUMBER) + ";");
        }
        reservedNames(proto.getReservedNameList());
        message.getNestedTypes().stream().filter(declared::contains).forEach(this::message);
        message.getEnumTypes().forEach(this::symbols);
        extensions(message.getExtensions());
    }

    private void field(FieldDescriptor field, Set<Descriptor> declared) {
        String number = " = " + field.getNumber() + brackets(options(field));
        if (ProtobufShapes.isGroup(field)) {
            open(label(field) + "group " + field.getMessageType().getName() + number);
            body(field.getMessageType());
            close();
        } else if (ProtobufShapes.hasMapSyntax(field) && !declared.contains(field.getMessageType())) {
            Descriptor entry = field.getMessageType();
            line("map<" + type(entry.findFieldByNumber(1)) + ", " + type(entry.findFieldByNumber(2)) + "> "
                    + field.getName() + number + ";");
        } else {
            line(label(field) + type(field) + " " + field.getName() + number + ";");
        }
    }

    private String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return "repeated ";
        }
        if (syntax.equals("proto2") && field.getRealContainingOneof() == null) {
            return field.isRequired() ? "required " : "optional ";
        }
        return field.toProto().getProto3Optional() && !field.isExtension() ? "optional " : "";
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> "." + field.getMessageType().getFullName();
            case ENUM -> "." + field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private List<String> options(FieldDescriptor field) {
        List<String> printed = new ArrayList<>();
        if (field.hasDefaultValue()) {
            printed.add("default = " + ProtobufOptionText.scalar(field, field.getDefaultValue()));
        }
        if (field.toProto().hasJsonName() && !field.toProto().getJsonName().equals(jsonName(field.getName()))) {
            printed.add(
                    "json_name = " + ProtobufOptionText.quoted(field.toProto().getJsonName()));
        }
        printed.addAll(options.of(field.toProto().getOptions()));
        return printed;
    }

    private static String jsonName(String field) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c != '_') {
                name.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
            }
        }
        return name.toString();
    }

    private void symbols(EnumDescriptor symbols) {
        EnumDescriptorProto proto = symbols.toProto();
        paragraph();
        open("enum " + proto.getName());
        statements(proto.getOptions());
        for (EnumValueDescriptorProto value : proto.getValueList()) {
            line(value.getName() + " = " + value.getNumber() + brackets(options.of(value.getOptions())) + ";");
        }
        for (EnumDescriptorProto.EnumReservedRange range : proto.getReservedRangeList()) {
            line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE) + ";");
        }
        reservedNames(proto.getReservedNameList());
        close();
    }

    private void reservedNames(List<String> names) {
        for (String name : names) {
            line("reserved " + (syntax.equals("editions") ? name : ProtobufOptionText.quoted(name)) + ";");
        }
    }

    private void extensions(List<FieldDescriptor> extensions) {
        int next = 0;
        while (next < extensions.size()) {
            Descriptor extended = extensions.get(next).getContainingType();
            paragraph();
            open("extend ." + extended.getFullName());
            while (next < extensions.size()
                    && extensions.get(next).getContainingType().equals(extended)) {
                field(extensions.get(next++), Set.of());
            }
            close();
        }
    }

    private void service(ServiceDescriptor service) {
        paragraph();
        open("service " + service.getName());
        statements(service.toProto().getOptions());
        for (MethodDescriptor method : service.getMethods()) {
            String signature = "rpc " + method.getName() + parameter(method.isClientStreaming(), method.getInputType())
                    + " returns " + parameter(method.isServerStreaming(), method.getOutputType());
            if (options.of(method.toProto().getOptions()).isEmpty()) {
                line(signature + ";");
            } else {
                open(signature);
                statements(method.toProto().getOptions());
                close();
            }
        }
        close();
    }

    private static String parameter(boolean isStream, Descriptor type) {
        return (isStream ? "(stream ." : "(.") + type.getFullName() + ")";
    }

    private static String range(int first, int last, int max) {
        return first == last ? Integer.toString(first) : first + " to " + (last == max ? "max" : last);
    }

    private static String brackets(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    private void statements(Message declared) {
        options.of(declared).forEach(option -> line("option " + option + ";"));
    }

    private void paragraph() {
        char last = out.charAt(out.length() - 2);
        if (last != '\n' && last != '{') {
            out.append('\n');
        }
    }

    private void open(String head) {
        line(head + " {");
        depth++;
    }

    private void close() {
        depth--;
        line("}");
    }

    private void line(String text) {
        out.append("  ".repeat(depth)).append(text).append('\n');
        requireShort(out.length());
    }
}
