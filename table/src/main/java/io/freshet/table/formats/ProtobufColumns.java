// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.freshet.table.columns.Unfit;
import io.freshet.table.columns.ValueSchema.Source;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** The columns for a message of Protobuf, and how its values are read. A field is known by its number, so it may be renamed. */
final class ProtobufColumns {
    private static final String TIMESTAMP = "google.protobuf.Timestamp";

    /** Messages around one value, which tell null from 0. */
    private static final String WRAPPER_FILE = "google/protobuf/wrappers.proto";

    private final Map<Integer, Source> sources = new HashMap<>();
    private final Deque<String> open = new ArrayDeque<>();
    private int lastId;

    /**
     * @param type null if there is never a value
     * @param reader from what Protobuf's library gives
     */
    record Node(@Nullable Type type, Function<Object, @Nullable Object> reader) {}

    Map<Integer, Source> sources() {
        return sources;
    }

    private int nextId() {
        lastId++;
        return lastId;
    }

    Node message(Descriptor message) {
        if (message.getFullName().equals(TIMESTAMP)) {
            return new Node(Types.TimestampType.withZone(), value -> timestamp((Message) value));
        }
        if (message.getFile().getName().equals(WRAPPER_FILE)) {
            FieldDescriptor inner = message.findFieldByNumber(1);
            Node node = single(inner);
            return new Node(node.type(), value -> node.reader().apply(((Message) value).getField(inner)));
        }
        if (open.contains(message.getFullName())) {
            throw Unfit.because("The schema contains the recursive type " + message.getFullName()
                    + ", which cannot be mapped to columns");
        }
        open.push(message.getFullName());
        Map<FieldDescriptor, Node> fields = new LinkedHashMap<>();
        List<NestedField> columns = new ArrayList<>();
        List<FieldDescriptor> inOrder = new ArrayList<>(message.getFields());
        inOrder.sort(Comparator.comparingInt(FieldDescriptor::getNumber));
        for (FieldDescriptor field : inOrder) {
            Node node = field(field);
            fields.put(field, node);
            if (node.type() != null) {
                int id = nextId();
                columns.add(NestedField.optional(id, field.getName(), node.type()));
                sources.put(id, new Source(number(field), Set.of()));
            }
        }
        open.pop();
        return new Node(columns.isEmpty() ? null : StructType.of(columns), value -> read((Message) value, fields));
    }

    private static String number(FieldDescriptor field) {
        return "#" + field.getNumber();
    }

    private static Map<String, @Nullable Object> read(Message message, Map<FieldDescriptor, Node> fields) {
        Map<String, @Nullable Object> values = new HashMap<>();
        fields.forEach((field, node) -> {
            if (!field.hasPresence() || message.hasField(field)) {
                values.put(number(field), node.reader().apply(message.getField(field)));
            }
        });
        return values;
    }

    private Node field(FieldDescriptor field) {
        if (field.isMapField()) {
            FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
            FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
            Node keys = single(key);
            Node values = single(value);
            Type type = keys.type() == null || values.type() == null
                    ? null
                    : Types.MapType.ofOptional(nextId(), nextId(), keys.type(), values.type());
            return new Node(type, entries -> {
                Map<@Nullable Object, @Nullable Object> map = new HashMap<>();
                for (Object entry : (List<?>) entries) {
                    Message one = (Message) entry;
                    map.put(
                            keys.reader().apply(one.getField(key)),
                            values.reader().apply(one.getField(value)));
                }
                return map;
            });
        }
        Node single = single(field);
        if (!field.isRepeated()) {
            return single;
        }
        Type type = single.type() == null ? null : Types.ListType.ofOptional(nextId(), single.type());
        return new Node(type, elements -> {
            List<@Nullable Object> list = new ArrayList<>();
            ((List<?>) elements).forEach(element -> list.add(single.reader().apply(element)));
            return list;
        });
    }

    private Node single(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> new Node(Types.IntegerType.get(), value -> value);
            case UINT32, FIXED32 -> new Node(Types.LongType.get(), value -> Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> new Node(Types.LongType.get(), value -> value);
            case UINT64, FIXED64 -> new Node(Types.DecimalType.of(20, 0), value -> unsigned((Long) value));
            case FLOAT -> new Node(Types.FloatType.get(), value -> value);
            case DOUBLE -> new Node(Types.DoubleType.get(), value -> value);
            case BOOL -> new Node(Types.BooleanType.get(), value -> value);
            case STRING -> new Node(Types.StringType.get(), value -> value);
            case BYTES -> new Node(Types.BinaryType.get(), value -> ((ByteString) value).asReadOnlyByteBuffer());
            case ENUM -> new Node(Types.StringType.get(), value -> symbol((EnumValueDescriptor) value));
            case MESSAGE, GROUP -> message(field.getMessageType());
        };
    }

    private static BigDecimal unsigned(long value) {
        return new BigDecimal(new BigInteger(Long.toUnsignedString(value)));
    }

    /** A symbol that the schema does not name is its number. */
    private static String symbol(EnumValueDescriptor value) {
        return value.getIndex() < 0 ? Integer.toString(value.getNumber()) : value.getName();
    }

    private static Object timestamp(Message value) {
        Descriptor type = value.getDescriptorForType();
        long seconds = (Long) value.getField(type.findFieldByNumber(1));
        int nanos = (Integer) value.getField(type.findFieldByNumber(2));
        try {
            // Columns count microseconds in a long.
            Math.multiplyExact(seconds, 1_000_000L);
            return Instant.ofEpochSecond(seconds, nanos).atOffset(ZoneOffset.UTC);
        } catch (DateTimeException | ArithmeticException e) {
            throw Unfit.because("The data contains a timestamp that is out of range: " + seconds + " s");
        }
    }
}
