// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.util.Base64;
import java.util.List;

/** Reads a file as tables do: without custom options, and without the imports that are missing. */
public final class LenientProtobuf {
    private LenientProtobuf() {}

    /** Fails with INVALID if the rest is invalid too. */
    public static ParsedSchema parse(String text, List<Reference> references) {
        List<Descriptor> messages = ProtobufMessages.of(new RegisteredSchema("PROTOBUF", text, references), true)
                .topLevel();
        if (messages.isEmpty()) {
            throw SchemaErrors.because("The schema has no message");
        }
        FileDescriptor file = messages.get(0).getFile();
        FileDescriptorProto.Builder reduced = file.toProto().toBuilder()
                .clearDependency()
                .clearPublicDependency()
                .clearWeakDependency();
        file.getDependencies().forEach(found -> reduced.addDependency(found.getName()));
        return new ProtobufFormat()
                .parse(Base64.getEncoder().encodeToString(reduced.build().toByteArray()), references);
    }
}
