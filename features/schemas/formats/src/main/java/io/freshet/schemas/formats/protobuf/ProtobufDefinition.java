// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A valid .proto file with everything but its comments, linked to its references, as a registry needs it. Thread-safe. */
public final class ProtobufDefinition {
    /** Neither a text nor the identity has a file name. */
    private static final String NAME = "default";

    /** Qualified names can make a text much longer than its descriptor. */
    private static final int MAX_PRINTED_LENGTH = 3 << 20;

    private static final int MAX_REASON_LENGTH = 4096;

    /** Complete once the constructor has linked the file. */
    private final ProtobufImports imports;

    private final FileDescriptor file;
    private final ProtobufExtensions extensions;
    private final String declarations;
    private final String identity;

    /** For a descriptor, null until it is needed. */
    private volatile @Nullable String text;

    private ProtobufDefinition(ProtobufImports imports, FileDescriptorProto proto, @Nullable String text) {
        this.imports = imports;
        this.text = text;
        file = imports.link(proto);
        ProtobufRules.check(file);
        extensions = new ProtobufExtensions(file);
        declarations = ProtobufPrinter.declarations(file, extensions);
        List<Integer> indexes = new ArrayList<>();
        identity = addIndexes(file.getMessageTypes(), indexes) ? declarations + indexes : declarations;
    }

    /** Returns whether the entry of a map or the type of a group precedes a declared message, which shifts its index. */
    private static boolean addIndexes(List<Descriptor> declared, List<Integer> indexes) {
        boolean isShifted = false;
        for (int i = 0; i < declared.size(); i++) {
            Descriptor message = declared.get(i);
            indexes.add(message.getIndex());
            isShifted |= addIndexes(declaredTypes(message), indexes) || message.getIndex() != i;
        }
        return isShifted;
    }

    /**
     * Fails with INVALID if the schema is invalid or exceeds a limit.
     *
     * @param text a .proto file, or its descriptor in Base64
     * @param references each after those that it imports
     */
    public static ProtobufDefinition parse(String text, List<Reference> references) {
        ProtobufImports imports = ProtobufImports.strict();
        ProtobufSize size = new ProtobufSize();
        for (Reference reference : references) {
            if (!reference.name().equals(ProtobufImports.OPTIONS_FILE)) {
                orInvalid(
                        "The reference " + reference.name(),
                        () -> imports.add(
                                read(reference.name(), reference.text(), new ProtobufOptionValues(null), size)));
            }
        }
        return orInvalid("The Protobuf schema", () -> parse(text, imports, size));
    }

    private static ProtobufDefinition parse(String text, ProtobufImports imports, ProtobufSize size) {
        ProtobufOptionValues options = new ProtobufOptionValues(null);
        FileDescriptorProto proto = read(NAME, text, options, size);
        if (options.skippedCustomOptions()) {
            // A file may define the options that it uses.
            ProtobufExtensions defined = new ProtobufExtensions(imports.link(proto));
            proto = ProtobufSource.parseFully(NAME, text, new ProtobufOptionValues(defined));
        }
        return new ProtobufDefinition(imports, proto, ProtobufSource.isDescriptor(text) ? null : text);
    }

    private static FileDescriptorProto read(String name, String text, ProtobufOptionValues options, ProtobufSize size) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("it is empty");
        }
        size.count(text);
        FileDescriptorProto proto = ProtobufSource.parseFully(name, text, options);
        size.count(proto);
        ProtobufRules.checkHeader(proto);
        return proto;
    }

    /** Both libraries report some malformed input with arbitrary unchecked exceptions. */
    private static <T> T orInvalid(String subject, Supplier<T> work) {
        try {
            return work.get();
        } catch (UncheckedIOException | FreshetException e) {
            throw e;
        } catch (RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            throw SchemaErrors.because(
                    subject + " is invalid: " + reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)));
        }
    }

    /** The nested messages other than the entries of maps and the types of groups. */
    public static List<Descriptor> declaredTypes(Descriptor message) {
        return ProtobufShapes.declaredTypes(message);
    }

    /** The text as it was given, or printed from a descriptor. A descriptor that no text can reproduce stays in Base64. */
    public String text() {
        String known = text;
        if (known == null) {
            known = printed();
            text = known;
        }
        return known;
    }

    private String printed() {
        try {
            String printed = ProtobufPrinter.text(file, extensions);
            ProtobufDefinition again = parse(printed, imports, new ProtobufSize());
            return again.identity.equals(identity) && printed.length() <= MAX_PRINTED_LENGTH ? printed : serialized();
        } catch (IllegalArgumentException | IllegalStateException e) {
            // For example, an option has no definition, or a group has nested types, which Wire cannot parse.
            return serialized();
        }
    }

    /** The descriptor in Base64. */
    public String serialized() {
        return Base64.getEncoder()
                .encodeToString(ProtobufDescriptors.resolved(file).toByteArray());
    }

    /** Equal for texts and descriptors that differ only in layout, comments, the order of options and the spelling of names and values. */
    public String declarations() {
        return declarations;
    }

    /** Equal if the {@link #declarations} are, and records name each message by the same index. */
    public String identity() {
        return identity;
    }

    /** With imports, fields, enum values, extensions and reserved ranges sorted, and without comments. */
    public ProtobufDefinition normalized() {
        return orInvalid(
                "The Protobuf schema", () -> new ProtobufDefinition(imports, ProtobufDescriptors.sorted(file), null));
    }

    /** The file whose messages the index of a record counts. */
    public FileDescriptor indexedFile() {
        return ProtobufMessages.indexedFile(file);
    }

    /** The fields of a message, followed by its extensions in this schema. */
    public List<FieldDescriptor> fields(Descriptor message) {
        return extensions.fields(message);
    }
}
