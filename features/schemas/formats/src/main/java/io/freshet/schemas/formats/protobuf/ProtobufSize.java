// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.freshet.schemas.formats.SchemaErrors;
import java.io.IOException;
import java.util.List;

/** Limits a schema together with its references, so that the time and memory to link, print and compare it are bounded. */
final class ProtobufSize {
    private static final int MAX_LENGTH = 4 << 20;
    private static final int MAX_TYPES = 10_000;
    private static final int MAX_MEMBERS = 100_000;
    private static final int MAX_IMPORTS = 10_000;
    private static final int MAX_STRUCTURE_BYTES = 800_000;

    private long length;
    private int types;
    private int members;
    private int imports;

    /** Call it before parsing, which can allocate an object for every two bytes. */
    static void checkDescriptor(byte[] file) throws IOException {
        int excess = file.length - MAX_STRUCTURE_BYTES;
        if (excess > 0
                && excess > scalarBytes(CodedInputStream.newInstance(file), FileDescriptorProto.getDescriptor(), 0)) {
            throw SchemaErrors.because("The Protobuf descriptor has more than " + MAX_STRUCTURE_BYTES
                    + " bytes apart from names and numbers; split it into several files");
        }
    }

    /** The bytes of the scalar fields that are not repeated, also in nested messages. */
    private static int scalarBytes(CodedInputStream in, Descriptor type, int depth) throws IOException {
        int bytes = 0;
        while (!in.isAtEnd()) {
            int start = in.getTotalBytesRead();
            int tag = in.readTag();
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null
                    || field.getLiteType().getWireType() != WireFormat.getTagWireType(tag)
                    || depth > ProtobufSource.MAX_DEPTH) {
                in.skipField(tag);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                bytes += scalarBytes(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else {
                in.skipField(tag);
                bytes += field.isRepeated() ? 0 : in.getTotalBytesRead() - start;
            }
        }
        return bytes;
    }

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
