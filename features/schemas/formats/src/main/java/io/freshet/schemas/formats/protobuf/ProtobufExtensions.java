// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The extensions, and thus the custom options, that a file and its direct and indirect imports declare. Immutable. */
final class ProtobufExtensions {
    private final Map<String, FieldDescriptor> byName = new HashMap<>();
    private final Map<Descriptor, List<FieldDescriptor>> fields = new HashMap<>();
    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();

    ProtobufExtensions(FileDescriptor root) {
        Set<FileDescriptor> seen = new HashSet<>(List.of(root));
        Queue<FileDescriptor> pending = new ArrayDeque<>(seen);
        while (!pending.isEmpty()) {
            FileDescriptor file = pending.remove();
            add(file.getExtensions(), file.getMessageTypes());
            file.getDependencies().stream().filter(seen::add).forEach(pending::add);
        }
    }

    private void add(List<FieldDescriptor> declared, List<Descriptor> scopes) {
        for (FieldDescriptor extension : declared) {
            Descriptor extended = extension.getContainingType();
            byName.putIfAbsent(extension.getFullName(), extension);
            ExtensionRegistry.ExtensionInfo other =
                    registry.findImmutableExtensionByNumber(extended, extension.getNumber());
            if (other != null) {
                // Like the compiler, tolerate unrelated libraries that chose the same number for an option.
                if (!extended.getFile().getName().equals(ProtobufImports.OPTIONS_FILE)) {
                    throw new IllegalArgumentException("the extensions " + other.descriptor.getFullName() + " and "
                            + extension.getFullName() + " both have the number " + extension.getNumber());
                }
                continue;
            }
            if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            } else {
                registry.add(extension);
            }
            fields.computeIfAbsent(extended, type -> new ArrayList<>(type.getFields()))
                    .add(extension);
        }
        scopes.forEach(scope -> add(scope.getExtensions(), scope.getNestedTypes()));
    }

    /** Searches from the innermost scope outward. */
    @Nullable
    FieldDescriptor find(String name, String scope) {
        if (name.startsWith(".")) {
            return byName.get(name.substring(1));
        }
        for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
            FieldDescriptor found = byName.get(scope.substring(0, end) + "." + name);
            if (found != null) {
                return found;
            }
        }
        return byName.get(name);
    }

    /** The fields of a message, followed by its extensions. */
    List<FieldDescriptor> fields(Descriptor message) {
        return fields.getOrDefault(message, message.getFields());
    }

    /** Decodes the custom options, which descriptors contain as unknown fields. */
    Message decode(Message options) {
        try {
            return DynamicMessage.newBuilder(options.getDescriptorForType())
                    .mergeFrom(options.toByteString(), registry)
                    .buildPartial();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a custom option does not match its definition: " + e.getMessage(), e);
        }
    }
}
