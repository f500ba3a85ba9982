// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.WireFormat;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.avro.AvroInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The messages of a registered schema. Thread-safe. */
public final class ProtobufMessages {
    private static final String MISCOUNTED =
            ": the producer counts nested messages differently from the registered schema."
                    + " Let the serializer register the schema, or declare the message at the top level";

    private final FileDescriptor file;
    private final boolean hasIndex;
    private final List<String> missingImports;
    private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
    private final Map<Descriptor, List<FieldDescriptor>> extendedFields = new HashMap<>();

    private ProtobufMessages(FileDescriptor file, boolean hasIndex, ProtobufImports imports) {
        this.file = file;
        this.hasIndex = hasIndex;
        missingImports = imports.missing();
        imports.files().forEach(one -> addExtensions(one.getExtensions(), one.getMessageTypes()));
    }

    /**
     * Fails with INVALID if the schema cannot be parsed.
     *
     * @param hasIndex whether values begin with the index of their message in the schema
     */
    public static ProtobufMessages of(RegisteredSchema schema, boolean hasIndex) {
        ProtobufImports imports = ProtobufImports.lenient();
        for (Reference reference : schema.references()) {
            if (!reference.name().equals(ProtobufImports.OPTIONS_FILE)) {
                imports.add(reference.name(), reference.text());
            }
        }
        return new ProtobufMessages(indexedFile(imports.add("schema.proto", schema.text())), hasIndex, imports);
    }

    /** If a schema only re-exports another file, the index counts the messages of that file. */
    static FileDescriptor indexedFile(FileDescriptor schema) {
        FileDescriptor file = schema;
        while (file.getMessageTypes().isEmpty() && file.getPublicDependencies().size() == 1) {
            file = file.getPublicDependencies().get(0);
        }
        return file;
    }

    private void addExtensions(List<FieldDescriptor> declared, List<Descriptor> scopes) {
        for (FieldDescriptor extension : declared) {
            Descriptor extended = extension.getContainingType();
            if (extended.getFile().getName().equals(ProtobufImports.OPTIONS_FILE)
                    || field(extended, extension.getNumber()) != null) {
                continue;
            }
            if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                extensions.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            } else {
                extensions.add(extension);
            }
            extendedFields
                    .computeIfAbsent(extended, type -> new ArrayList<>(type.getFields()))
                    .add(extension);
        }
        scopes.forEach(scope -> addExtensions(scope.getExtensions(), scope.getNestedTypes()));
    }

    /** The top-level messages, in the order of their indexes. */
    public List<Descriptor> topLevel() {
        return file.getMessageTypes();
    }

    /** The fields of a message, followed by its extensions in this schema. */
    public List<FieldDescriptor> fields(Descriptor message) {
        return extendedFields.getOrDefault(message, message.getFields());
    }

    /** The name of a field, which is unique within its message also for an extension. */
    public static String name(FieldDescriptor field) {
        return field.isExtension() ? field.getFullName().replace('.', '_') : field.getName();
    }

    public @Nullable FieldDescriptor field(Descriptor message, int number) {
        FieldDescriptor field = message.findFieldByNumber(number);
        if (field != null) {
            return field;
        }
        ExtensionRegistry.ExtensionInfo extension = extensions.findImmutableExtensionByNumber(message, number);
        return extension == null ? null : extension.descriptor;
    }

    ExtensionRegistry extensions() {
        return extensions;
    }

    /** Whether the type of a field is defined neither in the schema nor in its references or the built-in files. */
    public static boolean isUnresolved(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().isPlaceholder();
            case ENUM -> field.getEnumType().isPlaceholder();
            default -> false;
        };
    }

    /** The error for a field that {@link #isUnresolved}. */
    public FreshetException unresolved(FieldDescriptor field) {
        return SchemaErrors.because("The schema does not define the type "
                + field.toProto().getTypeName() + " of the field " + field.getFullName()
                + (missingImports.isEmpty()
                        ? "; import the file that defines it"
                        : "; register the schema with references for " + String.join(", ", missingImports)));
    }

    /** Reads the message index at the start of {@code input}, if values have one, and returns that message. */
    public Descriptor find(AvroInput input) {
        return message(hasIndex ? path(input) : List.of(0), input);
    }

    /** Zigzag varints, as in Avro: a count, then the index at each level of nesting. A count of 0 means the first message. */
    private static List<Integer> path(AvroInput input) {
        int count = input.readInt();
        if (count < 0 || count > Math.min(input.remaining(), ProtobufSource.MAX_DEPTH)) {
            throw SchemaErrors.because("The data does not contain a valid Protobuf message index");
        }
        if (count == 0) {
            return List.of(0);
        }
        Integer[] path = new Integer[count];
        for (int i = 0; i < count; i++) {
            path[i] = input.readInt();
        }
        return List.of(path);
    }

    private Descriptor message(List<Integer> path, AvroInput data) {
        List<Descriptor> messages = file.getMessageTypes();
        Descriptor message = null;
        for (int index : path) {
            if (index < 0 || index >= messages.size()) {
                throw SchemaErrors.because("The schema has no message at " + path
                        + (missingImports.isEmpty()
                                ? ""
                                : "; these imports are missing: " + String.join(", ", missingImports)));
            }
            message = messages.get(index);
            if (isMapEntry(message)) {
                message = insteadOf(message, messages, path);
            }
            messages = message.getNestedTypes();
        }
        Descriptor found = Objects.requireNonNull(message);
        if (path.size() > 1) {
            requireUnambiguous(found, path, data);
        }
        return found;
    }

    /** Some serializers count map entries as nested messages, and others do not, so the index may mean a neighbor of {@code found}. */
    private void requireUnambiguous(Descriptor found, List<Integer> path, AvroInput data) {
        if (!hasMapEntryNearby(found) || fits(found, data)) {
            return;
        }
        for (Descriptor other : meanings(path)) {
            if (fits(other, data)) {
                throw SchemaErrors.because("The message index " + path + " selects " + found.getFullName()
                        + ", but the data has the fields of " + other.getFullName() + MISCOUNTED);
            }
        }
    }

    private static boolean hasMapEntryNearby(Descriptor message) {
        for (Descriptor scope = message.getContainingType(); scope != null; scope = scope.getContainingType()) {
            if (scope.getNestedTypes().stream().anyMatch(ProtobufMessages::isMapEntry)) {
                return true;
            }
        }
        return false;
    }

    /** The messages that a path selects if any number of map entries is counted at each level. */
    private List<Descriptor> meanings(List<Integer> path) {
        List<Descriptor> meanings = List.of(file.getMessageTypes().get(path.get(0)));
        for (int index : path.subList(1, path.size())) {
            meanings = meanings.stream()
                    .flatMap(scope -> {
                        List<Descriptor> nested = scope.getNestedTypes();
                        List<Descriptor> declared = nested.stream()
                                .filter(type -> !isMapEntry(type))
                                .toList();
                        int entries = nested.size() - declared.size();
                        return declared.stream().limit(index + 1L).skip(Math.max(0, index - entries));
                    })
                    .toList();
        }
        return meanings;
    }

    /** Whether {@code type} declares each top-level field of the data, with its encoding. */
    private boolean fits(Descriptor type, AvroInput data) {
        CodedInputStream in = CodedInputStream.newInstance(data.rest());
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                FieldDescriptor field = field(type, WireFormat.getTagFieldNumber(tag));
                int wireType = WireFormat.getTagWireType(tag);
                boolean isDeclared = field != null
                        && (wireType == field.getLiteType().getWireType()
                                || (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED));
                if (!isDeclared || !in.skipField(tag)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** No record is a map entry, so the producer counts differently from the schema. That is harmless if it can mean only one message. */
    private static Descriptor insteadOf(Descriptor entry, List<Descriptor> siblings, List<Integer> path) {
        List<Descriptor> others =
                siblings.stream().filter(type -> !isMapEntry(type)).limit(2).toList();
        if (others.size() != 1) {
            throw SchemaErrors.because(
                    "The message index " + path + " selects the map entry " + entry.getFullName() + MISCOUNTED);
        }
        return others.get(0);
    }

    private static boolean isMapEntry(Descriptor message) {
        return message.toProto().getOptions().getMapEntry();
    }
}
