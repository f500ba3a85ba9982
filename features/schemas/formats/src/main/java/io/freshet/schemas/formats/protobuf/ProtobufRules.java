// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Checks the rules of the language that the library does not check when it links a file. Throws IllegalArgumentException. */
final class ProtobufRules {
    static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*+");

    private final boolean isProto3;
    private final boolean isEdition;

    private ProtobufRules(String syntax) {
        isProto3 = syntax.equals("proto3");
        isEdition = syntax.equals("editions");
    }

    /** What must hold before the library sees a file. */
    static void checkHeader(FileDescriptorProto file) {
        require(
                List.of("", "proto2", "proto3", "editions").contains(file.getSyntax()),
                "its syntax is not proto2, proto3 or an edition");
        require(
                !file.getSyntax().equals("editions")
                        || file.getEdition() == Edition.EDITION_2023
                        || file.getEdition() == Edition.EDITION_2024,
                "its edition is not 2023 or 2024");
        require(file.getOptionDependencyCount() == 0, ProtobufSource.EDITION_2024_KEYWORDS);
        require(
                file.getPackage().isEmpty()
                        || Pattern.compile("\\.")
                                .splitAsStream(file.getPackage() + ".a")
                                .allMatch(NAME.asMatchPredicate()),
                "its package is not a valid name");
        require(
                file.getWeakDependencyList().stream().allMatch(i -> i >= 0 && i < file.getDependencyCount()),
                "it marks an import as weak that it does not have");
    }

    static void check(FileDescriptor file) {
        new ProtobufRules(file.toProto().getSyntax())
                .scope(file.getMessageTypes(), file.getEnumTypes(), file.getExtensions());
    }

    private void scope(List<Descriptor> messages, List<EnumDescriptor> enums, List<FieldDescriptor> extensions) {
        messages.forEach(this::message);
        enums.forEach(this::symbols);
        for (FieldDescriptor extension : extensions) {
            require(!ProtobufShapes.isGroup(extension), ProtobufSource.GROUP_EXTENSION);
            field(extension);
            require(!extension.isRequired(), extension, "is an extension, so it cannot be required");
        }
    }

    private void message(Descriptor message) {
        DescriptorProto proto = message.toProto();
        String name = message.getFullName();
        require(proto.getVisibility() == SymbolVisibility.VISIBILITY_UNSET, ProtobufSource.EDITION_2024_KEYWORDS);
        require(!isProto3 || proto.getExtensionRangeCount() == 0, name + " has extension ranges, which proto3 lacks");
        NavigableMap<Integer, Integer> taken = new TreeMap<>();
        proto.getReservedRangeList().forEach(range -> take(taken, range.getStart(), range.getEnd() - 1, 1, name));
        proto.getExtensionRangeList().forEach(range -> take(taken, range.getStart(), range.getEnd() - 1, 1, name));
        Set<String> reserved = reserved(proto.getReservedNameList(), name);
        for (FieldDescriptor field : message.getFields()) {
            field(field);
            require(
                    !contains(taken, field.getNumber()),
                    field,
                    "has a number that is reserved or in an extension range");
            require(!reserved.contains(field.getName()), field, "has a reserved name");
        }
        Set<String> choices = new HashSet<>();
        for (OneofDescriptor choice : message.getRealOneofs()) {
            require(
                    NAME.matcher(choice.getName()).matches()
                            && choices.add(choice.getName())
                            && message.findFieldByName(choice.getName()) == null,
                    "the oneof " + choice.getFullName() + " needs a valid and unique name");
            require(choice.getFieldCount() > 0, "the oneof " + choice.getFullName() + " has no fields");
            for (FieldDescriptor field : choice.getFields()) {
                require(
                        !field.isRepeated() && !field.isRequired(),
                        field,
                        "is in a oneof, so it cannot be repeated, required or a map");
            }
        }
        scope(message.getNestedTypes(), message.getEnumTypes(), message.getExtensions());
    }

    private void field(FieldDescriptor field) {
        FieldDescriptorProto proto = field.toProto();
        int number = field.getNumber();
        require(
                number <= MAX_FIELD_NUMBER && (number < 19_000 || number > 19_999),
                field,
                "needs a number from 1 to " + MAX_FIELD_NUMBER + " that is not from 19000 to 19999");
        require(
                !(isProto3 || isEdition) || proto.getLabel() != Label.LABEL_REQUIRED,
                field,
                "is required, which only proto2 allows");
        require(!isProto3 || !field.hasDefaultValue(), field, "has a default, which proto3 does not allow");
        require(
                !proto.getProto3Optional()
                        || (isProto3 && !field.isRepeated() && field.getRealContainingOneof() == null),
                field,
                "is marked as an optional field of proto3, but is not one");
        if (field.hasDefaultValue() && field.getType() == FieldDescriptor.Type.BOOL) {
            require(
                    List.of("true", "false").contains(proto.getDefaultValue()),
                    field,
                    "needs true or false as its default");
        }
        if (ProtobufShapes.isGroup(field)) {
            Descriptor type = field.getMessageType();
            require(!isProto3 && !isEdition, field, "is a group, which only proto2 allows");
            require(
                    field.getContainingType().equals(type.getContainingType())
                            && field.getName().equals(type.getName().toLowerCase(Locale.ROOT)),
                    field,
                    "is a group, so its type must be nested in the same message and have the same name");
        }
        if (field.isMapField()) {
            require(
                    ProtobufOptions.isMap(field) && isKey(field.getMessageType().findFieldByNumber(1)),
                    field,
                    "is a map, so it needs a value and a key that is an integer, a bool or a string");
        }
    }

    private static boolean isKey(FieldDescriptor key) {
        return switch (key.getJavaType()) {
            case INT, LONG, BOOLEAN, STRING -> true;
            default -> false;
        };
    }

    private void symbols(EnumDescriptor symbols) {
        EnumDescriptorProto proto = symbols.toProto();
        String name = symbols.getFullName();
        require(proto.getVisibility() == SymbolVisibility.VISIBILITY_UNSET, ProtobufSource.EDITION_2024_KEYWORDS);
        require(
                symbols.isClosed() || proto.getValue(0).getNumber() == 0,
                "the first value of the enum " + name + " must be 0");
        NavigableMap<Integer, Integer> taken = new TreeMap<>();
        proto.getReservedRangeList()
                .forEach(range -> take(taken, range.getStart(), range.getEnd(), Integer.MIN_VALUE, name));
        Set<String> reserved = reserved(proto.getReservedNameList(), name);
        Set<Integer> numbers = new HashSet<>();
        for (EnumValueDescriptor value : symbols.getValues()) {
            if (!numbers.add(value.getNumber()) && !proto.getOptions().getAllowAlias()) {
                throw new IllegalArgumentException("the enum value " + value.getFullName() + " reuses the number "
                        + value.getNumber() + "; change it, or set the option allow_alias");
            }
            if (contains(taken, value.getNumber()) || reserved.contains(value.getName())) {
                throw new IllegalArgumentException(
                        "the enum value " + value.getFullName() + " has a reserved number or name");
            }
        }
    }

    private Set<String> reserved(List<String> names, String type) {
        require(!isEdition || names.stream().allMatch(NAME.asMatchPredicate()), type + " reserves an invalid name");
        return new HashSet<>(names);
    }

    private static void take(NavigableMap<Integer, Integer> taken, int first, int last, int min, String type) {
        Map.Entry<Integer, Integer> before = taken.floorEntry(last);
        if (first < min || last < first || (before != null && before.getValue() >= first)) {
            throw new IllegalArgumentException(
                    "the range " + first + " to " + last + " of " + type + " is invalid or overlaps another");
        }
        taken.put(first, last);
    }

    private static boolean contains(NavigableMap<Integer, Integer> ranges, int number) {
        Map.Entry<Integer, Integer> range = ranges.floorEntry(number);
        return range != null && number <= range.getValue();
    }

    private static void require(boolean holds, FieldDescriptor field, String problem) {
        if (!holds) {
            throw new IllegalArgumentException("the field " + field.getFullName() + " " + problem);
        }
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
