// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.protobuf.ProtobufMessages;
import io.freshet.schemas.formats.protobuf.ProtobufOptions;
import io.freshet.schemas.formats.protobuf.ProtobufText;
import io.freshet.tables.engine.columns.ColumnLimits;
import io.freshet.tables.engine.columns.ColumnLimits.Counter;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.MapEntries;
import io.freshet.tables.engine.columns.NumberedField;
import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Builds the columns of one Protobuf message type, with its nested messages, lists and maps. */
final class ProtobufColumns {
    /** The only column of a message without fields. Parquet has no empty structs, and the message may get fields later. */
    private static final String PRESENT = "_present";

    /** The fields of a Debezium envelope beside its two rows. */
    private static final int ENVELOPE_COLUMNS = 100;

    private final ProtobufMessages messages;
    private final TypeMapping mapping;
    private final boolean isFromConnect;
    private final ProtobufSimpleTypes simple;
    private final Map<Integer, Source> sources = new HashMap<>();

    /** The messages around the current field, from the outside in. */
    private final List<Descriptor> enclosing = new ArrayList<>();

    /** The messages that were found to contain themselves. */
    private final Set<Descriptor> recursive = new HashSet<>();

    private Set<Descriptor> keptAsText = Set.of();
    private int lastId;

    /** The fields of a key never move to another column, because equal keys would no longer be equal. */
    private boolean isKey;

    private record Field(FieldDescriptor descriptor, String key, ProtobufColumn column) {}

    /** @param isFromConnect whether fields are identified by name, because Kafka Connect numbers them by position */
    ProtobufColumns(ProtobufMessages messages, TypeMapping mapping, boolean isFromConnect) {
        this.messages = messages;
        this.mapping = mapping;
        this.isFromConnect = isFromConnect;
        simple = new ProtobufSimpleTypes(messages, mapping);
    }

    Map<Integer, Source> sources() {
        return sources;
    }

    /** A key may be a single value, such as a wrapper. Fails with INVALID. */
    ProtobufColumn ofKey(Descriptor type) {
        isKey = true;
        return withinLimits(() -> message(type, Map.of(), 1));
    }

    /** A value is always a struct. Fails with INVALID. */
    ProtobufColumn ofValue(Descriptor type) {
        return withinLimits(() -> struct(type, 0));
    }

    /** A few types that contain each other have more paths than a table has columns. Such types are kept as text altogether. */
    private ProtobufColumn withinLimits(Supplier<ProtobufColumn> columns) {
        while (true) {
            try {
                return columns.get();
            } catch (FreshetException e) {
                if (keptAsText.size() == recursive.size()) {
                    throw e;
                }
                keptAsText = Set.copyOf(recursive);
                enclosing.clear();
                sources.clear();
                lastId = 0;
            }
        }
    }

    private int nextId() {
        lastId++;
        ColumnLimits.requireColumns(isFromConnect ? (lastId - ENVELOPE_COLUMNS) / 2 : lastId);
        return lastId;
    }

    /** @param depth of the column that holds the message */
    private ProtobufColumn message(Descriptor type, Map<String, String> parameters, int depth) {
        ProtobufColumn known = simple.known(type, parameters);
        if (known != null) {
            return known;
        }
        int repeated = enclosing.indexOf(type);
        if (repeated >= 0) {
            recursive.addAll(enclosing.subList(repeated, enclosing.size()));
        }
        if (repeated >= 0 || keptAsText.contains(type)) {
            return simple.json();
        }
        ProtobufColumn struct = struct(type, depth);
        // Connect names a message after the last part of the logical type's name.
        return isFromConnect && mapping != TypeMapping.V1
                ? struct.asLogical("io.debezium.data." + type.getName(), parameters)
                : struct;
    }

    private ProtobufColumn struct(Descriptor type, int depth) {
        enclosing.add(type);
        List<FieldDescriptor> inOrder = new ArrayList<>(messages.fields(type));
        inOrder.sort(Comparator.comparingInt(FieldDescriptor::getNumber));
        List<Field> fields = new ArrayList<>();
        List<NestedField> columns = new ArrayList<>();
        for (FieldDescriptor field : inOrder) {
            if (isUnresolved(field)) {
                continue;
            }
            ProtobufColumn column = field(field, depth + 1);
            String name = ProtobufMessages.name(field);
            String key = isFromConnect ? name : key(type, field.getNumber(), name, column.type());
            int id = nextId();
            fields.add(new Field(field, key, column));
            columns.add(NestedField.optional(id, name, column.type()));
            sources.put(id, new Source(key, Set.of()));
        }
        enclosing.remove(enclosing.size() - 1);
        boolean marksPresence = columns.isEmpty() && depth > 0;
        if (marksPresence) {
            columns.add(NestedField.optional(nextId(), PRESENT, Types.BooleanType.get()));
        }
        return new ProtobufColumn(StructType.of(columns), (value, counter) -> {
            Map<String, @Nullable Object> values = read((Message) value, fields, counter);
            if (marksPresence) {
                values.put(PRESENT, true);
            }
            return values;
        });
    }

    /** Under the first mapping, the records without data in such a field stay rows. The parser rejects the others. */
    private boolean isUnresolved(FieldDescriptor field) {
        FieldDescriptor typed =
                ProtobufOptions.isMap(field) ? field.getMessageType().findFieldByNumber(2) : field;
        boolean isUnresolved = ProtobufMessages.isUnresolved(typed);
        if (isUnresolved && mapping != TypeMapping.V1) {
            throw messages.unresolved(typed);
        }
        return isUnresolved;
    }

    private String key(Descriptor type, int number, String name, Type column) {
        String scope = type.getFile().getPackage();
        String message = type.getFullName().substring(scope.isEmpty() ? 0 : scope.length() + 1);
        NumberedField field = new NumberedField(scope, message, number, name);
        return isKey ? field.key() : field.key(column);
    }

    private static Map<String, @Nullable Object> read(Message message, List<Field> fields, Counter counter) {
        counter.add(fields.size());
        Map<String, @Nullable Object> values = new HashMap<>();
        boolean hasUnknown = !message.getUnknownFields().isEmpty();
        for (Field field : fields) {
            FieldDescriptor descriptor = field.descriptor();
            if (!descriptor.hasPresence() || message.hasField(descriptor)) {
                values.put(field.key(), field.column().read(message.getField(descriptor), counter));
            } else if (hasUnknown) {
                values.put(field.key(), unknownSymbol(message, descriptor));
            }
        }
        if (hasUnknown) {
            String encoded = Base64.getEncoder()
                    .encodeToString(message.getUnknownFields().toByteArray());
            values.put(ProtobufText.UNKNOWN_FIELDS, new InexactValue(null, encoded));
        }
        return values;
    }

    /** The library moves a number that a closed enum lacks to the unknown fields. */
    private static @Nullable String unknownSymbol(Message message, FieldDescriptor field) {
        List<Long> numbers =
                message.getUnknownFields().getField(field.getNumber()).getVarintList();
        return field.getType() != FieldDescriptor.Type.ENUM || numbers.isEmpty()
                ? null
                : Integer.toString(numbers.get(numbers.size() - 1).intValue());
    }

    private ProtobufColumn field(FieldDescriptor field, int depth) {
        // The first mapping created lists of structs for maps whose entries are declared as messages.
        if (ProtobufOptions.isMap(field)
                && !(mapping == TypeMapping.V1 && ProtobufOptions.isSpelledOut(field.getMessageType()))) {
            return map(field.getMessageType(), depth);
        }
        if (!field.isRepeated()) {
            return single(field, depth);
        }
        ProtobufColumn element = single(field, depth + 1);
        return new ProtobufColumn(Types.ListType.ofOptional(nextId(), element.type()), (value, counter) -> {
            List<?> elements = (List<?>) value;
            counter.add(elements.size());
            List<@Nullable Object> list = new ArrayList<>(elements.size());
            elements.forEach(one -> list.add(element.read(one, counter)));
            return list;
        });
    }

    private ProtobufColumn map(Descriptor entryType, int depth) {
        FieldDescriptor key = entryType.findFieldByNumber(1);
        FieldDescriptor value = entryType.findFieldByNumber(2);
        ProtobufColumn keys = simple.scalar(key, Map.of());
        ProtobufColumn values = single(value, depth + 1);
        return new ProtobufColumn(
                Types.MapType.ofOptional(nextId(), nextId(), keys.type(), values.type()), (entries, counter) -> {
                    counter.add(((List<?>) entries).size());
                    MapEntries map = new MapEntries();
                    for (Object element : (List<?>) entries) {
                        Message entry = (Message) element;
                        String unknown = unknownSymbol(entry, value);
                        Object read = unknown != null ? unknown : values.read(entry.getField(value), counter);
                        map.put(
                                keys.read(entry.getField(key), counter),
                                simple.withUnknownFields(read, entry, counter));
                    }
                    return map;
                });
    }

    private ProtobufColumn single(FieldDescriptor field, int depth) {
        ColumnLimits.requireDepth(depth, field.getFullName());
        Map<String, String> parameters = ProtobufOptions.parameters(field);
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? message(field.getMessageType(), parameters, depth)
                : simple.scalar(field, parameters);
    }
}
