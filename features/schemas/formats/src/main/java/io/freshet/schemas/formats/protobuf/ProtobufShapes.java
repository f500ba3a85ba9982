// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Recognizes the messages that the compiler generates for maps and groups. */
final class ProtobufShapes {
    private ProtobufShapes() {}

    /** Whether the field is a group of proto2. The library also reports the delimited fields of editions as groups. */
    static boolean isGroup(FieldDescriptor field) {
        return field.toProto().getType() == FieldDescriptorProto.Type.TYPE_GROUP;
    }

    /** Whether {@code map<K, V>} declares exactly this field and its type. */
    static boolean hasMapSyntax(FieldDescriptor field) {
        if (field.isExtension() || !ProtobufOptions.isMap(field)) {
            return false;
        }
        Descriptor entry = field.getMessageType();
        DescriptorProto proto = entry.toProto();
        return field.getContainingType().equals(entry.getContainingType())
                && entry.getName().equals(ProtobufFile.entryName(field.getName()))
                && isPlain(entry.findFieldByNumber(1), "key")
                && isPlain(entry.findFieldByNumber(2), "value")
                && proto.getNestedTypeCount() + proto.getEnumTypeCount() + proto.getExtensionCount() == 0;
    }

    private static boolean isPlain(FieldDescriptor field, String name) {
        return field.getName().equals(name)
                && !field.isRequired()
                && !field.hasDefaultValue()
                && field.getRealContainingOneof() == null;
    }

    /** The nested messages that have a declaration of their own. */
    static List<Descriptor> declaredTypes(Descriptor message) {
        Set<Descriptor> generated = new HashSet<>();
        for (FieldDescriptor field : message.getFields()) {
            if (isGroup(field) || hasMapSyntax(field)) {
                generated.add(field.getMessageType());
            }
        }
        return message.getNestedTypes().stream()
                .filter(type -> !generated.contains(type))
                .toList();
    }
}
