// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.schemas.formats.protobuf.ProtobufInput;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.tables.engine.columns.ColumnLimits.Counter;
import io.freshet.tables.engine.columns.NumberedColumns;
import io.freshet.tables.engine.columns.NumberedField;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads Protobuf schemas. A schema can have several message types, and the index at the start of the data selects one. */
final class ProtobufSchemaReader implements SchemaReader {
    /** The name that Kafka Connect gives to a struct without one. */
    private static final Pattern CONNECT_NAME = Pattern.compile("(.*\\.)?ConnectDefault\\d+");

    /** The keys and rows of Debezium, such as {@code server.schema.table.Value}. */
    private static final Pattern DEBEZIUM_NAME = Pattern.compile("\\w+\\.\\w+\\.[\\w.]+\\.(Key|Value)");

    /** Bounds the columns that are cached for one schema. */
    private static final int MAX_CACHED_TYPES = 256;

    private final boolean hasIndex;
    private final boolean isKey;

    /** @param hasIndex whether the data begins with the index of its message in the schema */
    ProtobufSchemaReader(boolean hasIndex, boolean isKey) {
        this.hasIndex = hasIndex;
        this.isKey = isKey;
    }

    private interface MessageDecoder {
        DecodedValue decode(byte[] bytes, int start);
    }

    @Override
    public String schemaType() {
        return "PROTOBUF";
    }

    @Override
    public Decoder decoder(RegisteredSchema schema, TypeMapping mapping) {
        ProtobufMessages messages = ProtobufMessages.of(schema, hasIndex);
        Map<Descriptor, MessageDecoder> known = new HashMap<>();
        return bytes -> {
            AvroInput input = new AvroInput(bytes);
            if (known.size() > MAX_CACHED_TYPES) {
                known.clear();
            }
            return known.computeIfAbsent(messages.find(input), type -> decoderOrFailure(messages, type, mapping))
                    .decode(bytes, input.position());
        };
    }

    @Override
    public Encoding encoding(RegisteredSchema schema, TypeMapping mapping) {
        ProtobufMessages messages = ProtobufMessages.of(schema, false);
        Descriptor type = messages.find(new AvroInput(new byte[0]));
        Mapped mapped = mapped(messages, type, mapping);
        Mapped superseded = new Mapped(mapped.root, mapped.schema.withoutRenames(), mapped.namesType);
        return new ProtobufEncoding(messages, type, isFromConnect(type, mapping), mapped::convert, superseded::convert);
    }

    /** A failure is cached too, so that a run of such records does not build the columns each time. */
    private MessageDecoder decoderOrFailure(ProtobufMessages messages, Descriptor type, TypeMapping mapping) {
        try {
            return decoder(messages, type, mapping);
        } catch (FreshetException e) {
            return (bytes, start) -> {
                throw RecordErrors.because(String.valueOf(e.getMessage()));
            };
        }
    }

    /** Messages that are parts of others are left out: nearly any table could take them, but they are rarely records. */
    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema, TypeMapping mapping) {
        ProtobufMessages messages = ProtobufMessages.of(schema, hasIndex);
        List<Descriptor> all = messages.topLevel();
        Set<Descriptor> whole = new HashSet<>(all);
        for (Descriptor message : all) {
            boolean isWhole = whole.contains(message);
            removeParts(message, whole);
            if (isWhole) { // a message may contain itself
                whole.add(message);
            }
        }
        return all.stream()
                .filter(type -> hasIndex ? whole.contains(type) : type.getIndex() == 0)
                .<Supplier<ValueSchema>>map(
                        type -> () -> mapped(messages, type, mapping).schema())
                .toList();
    }

    /** @param namesType whether decoded values have the name of their message */
    private record Mapped(ProtobufColumn root, ValueSchema schema, boolean namesType) {
        DecodedValue convert(Message message) {
            Object value = root.read(message, new Counter());
            if (namesType) {
                @SuppressWarnings("unchecked")
                Map<String, Object> fields = (Map<String, Object>) Objects.requireNonNull(value);
                fields.put(
                        NumberedField.TYPE_KEY, message.getDescriptorForType().getFullName());
            }
            return DecodedValue.withSchema(value, schema);
        }
    }

    private Mapped mapped(ProtobufMessages messages, Descriptor type, TypeMapping mapping) {
        boolean isFromConnect = isFromConnect(type, mapping);
        ProtobufColumns columns = new ProtobufColumns(messages, mapping, isFromConnect);
        ProtobufColumn root = isKey ? columns.ofKey(type) : columns.ofValue(type);
        boolean namesType = !isKey && !isFromConnect;
        boolean needsType = namesType
                && (type.getFields().isEmpty() || (mapping != TypeMapping.V1 && hasIndex && hasAlternatives(type)));
        ValueSchema schema = needsType
                ? NumberedColumns.withType(root.type().asStructType(), columns.sources())
                : new ValueSchema(root.type(), columns.sources());
        return new Mapped(root, schema, namesType);
    }

    private MessageDecoder decoder(ProtobufMessages messages, Descriptor type, TypeMapping mapping) {
        Mapped mapped = mapped(messages, type, mapping);
        return (bytes, start) -> {
            Counter parsed = new Counter();
            return mapped.convert(
                    ProtobufInput.parse(messages, type, bytes, start, (values, depth) -> parsed.add(values), true));
        };
    }

    private static boolean isFromConnect(Descriptor type, TypeMapping mapping) {
        return CONNECT_NAME.matcher(type.getFullName()).matches()
                || Stream.of("before", "after", "source", "op").allMatch(name -> type.findFieldByName(name) != null)
                || (mapping != TypeMapping.V1
                        && DEBEZIUM_NAME.matcher(type.getFullName()).matches());
    }

    /** Whether the file has another top-level message that is not part of any message, so that records may have either type. */
    private static boolean hasAlternatives(Descriptor type) {
        Set<Descriptor> others = new HashSet<>(type.getFile().getMessageTypes());
        type.getFile().getMessageTypes().forEach(message -> removeParts(message, others));
        for (Descriptor own = type; own != null; own = own.getContainingType()) {
            others.remove(own);
        }
        return !others.isEmpty();
    }

    private static void removeParts(Descriptor message, Set<Descriptor> messages) {
        for (FieldDescriptor field : message.getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                messages.remove(field.getMessageType());
            }
        }
        message.getNestedTypes().forEach(nested -> removeParts(nested, messages));
    }
}
