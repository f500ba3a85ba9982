// SPDX-License-Identifier: Apache-2.0
package io.freshet.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.List;

/** Limits a schema together with its references, so that the time and memory to link, print and compare it are bounded. */
final class ProtobufSize {
    private static final int MAX_LENGTH = 4 << 20;
    private static final int MAX_TYPES = 10_000;
    private static final int MAX_MEMBERS = 100_000;
    private static final int MAX_IMPORTS = 10_000;

    private long length;
    private int types;
    private int members;
    private int imports;

    /** Call it before parsing. */
    void count(String text) {
        length += text.length();
        require(length, MAX_LENGTH, "characters");
    }

    /** Call it before linking. */
    void count(FileDescriptorProto file) {
        imports += file.getDependencyCount();
        types += file.getServiceCount();
        members += file.getExtensionCount();
        file.getServiceList().forEach(service -> members += service.getMethodCount());
        count(file.getMessageTypeList(), file.getEnumTypeList());
        require(types, MAX_TYPES, "messages, enums and services");
        require(members, MAX_MEMBERS, "fields, enum values and methods");
        require(imports, MAX_IMPORTS, "imports");
    }

    private void count(List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
        types += messages.size() + enums.size();
        enums.forEach(symbols -> members += symbols.getValueCount());
        for (DescriptorProto message : messages) {
            members += message.getFieldCount() + message.getExtensionCount() + message.getOneofDeclCount();
            count(message.getNestedTypeList(), message.getEnumTypeList());
        }
    }

    private static void require(long count, int max, String what) {
        if (count > max) {
            throw new IllegalArgumentException("together with its references, it has more than " + max + " " + what);
        }
    }
}
