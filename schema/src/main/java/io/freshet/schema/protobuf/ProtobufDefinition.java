// SPDX-License-Identifier: Apache-2.0
package io.freshet.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.freshet.schema.RegisteredSchema.Reference;
import java.util.Base64;
import java.util.List;

/** A linked .proto file, as a registry stores it. */
public final class ProtobufDefinition {
    private final String text;
    private final FileDescriptor file;

    private ProtobufDefinition(String text, FileDescriptor file) {
        this.text = text;
        this.file = file;
    }

    public static ProtobufDefinition parse(String text, List<Reference> references) {
        ProtobufImports imports = new ProtobufImports();
        references.forEach(reference -> imports.add(reference.name(), reference.text()));
        return new ProtobufDefinition(text, imports.add("default", text));
    }

    public static List<Descriptor> declaredTypes(Descriptor message) {
        return message.getNestedTypes().stream().filter(type -> !type.getOptions().getMapEntry()).toList();
    }

    public String text() {
        return text;
    }

    public String serialized() {
        return Base64.getEncoder().encodeToString(file.toProto().toByteArray());
    }

    public String identity() {
        return serialized();
    }

    public ProtobufDefinition normalized() {
        return this;
    }

    public FileDescriptor indexedFile() {
        return file;
    }

    public List<FieldDescriptor> fields(Descriptor message) {
        return message.getFields();
    }
}
