// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives the descriptors that a registry returns from a linked file. */
final class ProtobufDescriptors {
    private ProtobufDescriptors() {}

    /** With fully qualified type names and the kind of every type, which the libraries of other languages require. */
    static FileDescriptorProto resolved(FileDescriptor file) {
        FileDescriptorProto.Builder proto = file.toProto().toBuilder();
        if (proto.getSyntax().equals("proto2")) {
            proto.clearSyntax();
        }
        file.getMessageTypes().forEach(type -> resolve(type, proto.getMessageTypeBuilder(type.getIndex())));
        file.getExtensions().forEach(field -> resolve(field, proto.getExtensionBuilder(field.getIndex())));
        for (ServiceDescriptor service : file.getServices()) {
            for (MethodDescriptor method : service.getMethods()) {
                proto.getServiceBuilder(service.getIndex())
                        .getMethodBuilder(method.getIndex())
                        .setInputType("." + method.getInputType().getFullName())
                        .setOutputType("." + method.getOutputType().getFullName());
            }
        }
        return proto.build();
    }

    private static void resolve(Descriptor message, DescriptorProto.Builder proto) {
        message.getFields().forEach(field -> resolve(field, proto.getFieldBuilder(field.getIndex())));
        message.getExtensions().forEach(field -> resolve(field, proto.getExtensionBuilder(field.getIndex())));
        message.getNestedTypes().forEach(type -> resolve(type, proto.getNestedTypeBuilder(type.getIndex())));
    }

    private static void resolve(FieldDescriptor field, FieldDescriptorProto.Builder proto) {
        if (field.isExtension()) {
            proto.setExtendee("." + field.getContainingType().getFullName());
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            proto.setType(FieldDescriptorProto.Type.TYPE_ENUM)
                    .setTypeName("." + field.getEnumType().getFullName());
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            proto.setTypeName("." + field.getMessageType().getFullName());
            if (!ProtobufShapes.isGroup(field)) {
                proto.setType(FieldDescriptorProto.Type.TYPE_MESSAGE);
            }
        }
    }

    /** Sorts what has no meaningful order. Messages stay in place, because records identify them by their index. */
    static FileDescriptorProto sorted(FileDescriptor file) {
        FileDescriptorProto given = resolved(file);
        FileDescriptorProto.Builder proto =
                given.toBuilder().clearDependency().clearPublicDependency().clearWeakDependency();
        List<String> imports =
                given.getDependencyList().stream().distinct().sorted().toList();
        proto.addAllDependency(imports);
        given.getPublicDependencyList()
                .forEach(i -> proto.addPublicDependency(imports.indexOf(given.getDependency(i))));
        given.getWeakDependencyList().forEach(i -> proto.addWeakDependency(imports.indexOf(given.getDependency(i))));
        proto.getMessageTypeBuilderList().forEach(ProtobufDescriptors::sort);
        proto.getEnumTypeBuilderList().forEach(ProtobufDescriptors::sort);
        return proto.clearExtension()
                .addAllExtension(sortedExtensions(given.getExtensionList()))
                .build();
    }

    private static void sort(DescriptorProto.Builder message) {
        DescriptorProto given = message.build();
        // The fields of a oneof must stay together.
        Map<Integer, Integer> lowest = new HashMap<>();
        given.getFieldList().stream()
                .filter(FieldDescriptorProto::hasOneofIndex)
                .forEach(field -> lowest.merge(field.getOneofIndex(), field.getNumber(), Math::min));
        Comparator<FieldDescriptorProto> byPlace = Comparator.comparingInt(
                field -> lowest.getOrDefault(field.hasOneofIndex() ? field.getOneofIndex() : -1, field.getNumber()));
        message.clearField()
                .addAllField(sorted(given.getFieldList(), byPlace.thenComparingInt(FieldDescriptorProto::getNumber)));
        message.clearExtension().addAllExtension(sortedExtensions(given.getExtensionList()));
        message.clearExtensionRange()
                .addAllExtensionRange(sorted(
                        given.getExtensionRangeList(),
                        Comparator.comparingInt(DescriptorProto.ExtensionRange::getStart)));
        message.clearReservedRange()
                .addAllReservedRange(sorted(
                        given.getReservedRangeList(),
                        Comparator.comparingInt(DescriptorProto.ReservedRange::getStart)));
        message.clearReservedName()
                .addAllReservedName(sorted(given.getReservedNameList(), Comparator.<String>naturalOrder()));
        message.getNestedTypeBuilderList().forEach(ProtobufDescriptors::sort);
        message.getEnumTypeBuilderList().forEach(ProtobufDescriptors::sort);
    }

    /** The first value is the default, and the first of several aliases is the name of their number. */
    private static void sort(EnumDescriptorProto.Builder symbols) {
        EnumDescriptorProto given = symbols.build();
        List<EnumValueDescriptorProto> others = given.getValueList().subList(1, given.getValueCount());
        symbols.clearValue()
                .addValue(given.getValue(0))
                .addAllValue(sorted(others, Comparator.comparingInt(EnumValueDescriptorProto::getNumber)));
        symbols.clearReservedRange()
                .addAllReservedRange(sorted(
                        given.getReservedRangeList(),
                        Comparator.comparingInt(EnumDescriptorProto.EnumReservedRange::getStart)));
        symbols.clearReservedName()
                .addAllReservedName(sorted(given.getReservedNameList(), Comparator.<String>naturalOrder()));
    }

    private static List<FieldDescriptorProto> sortedExtensions(List<FieldDescriptorProto> extensions) {
        return sorted(
                extensions,
                Comparator.comparing(FieldDescriptorProto::getExtendee)
                        .thenComparingInt(FieldDescriptorProto::getNumber));
    }

    private static <T> List<T> sorted(List<T> elements, Comparator<T> order) {
        return elements.stream().sorted(order).toList();
    }
}
