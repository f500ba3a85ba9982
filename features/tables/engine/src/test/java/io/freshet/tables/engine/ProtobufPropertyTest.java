// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.type.Date;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random messages of several types, written by protobuf-java, come back equal from the Parquet files. The expected values come from the
 * messages before they are serialized. {@code -Dfreshet.protobuf.seeds=N} runs more schemas.
 */
@Tag("slow")
@Tag("tables")
class ProtobufPropertyTest {
    private static final int RECORDS = 40;

    @TempDir
    Path directory;

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("freshet.protobuf.seeds", 9));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void messagesComeBackEqual(long seed) throws Exception {
        RandomProtobuf schema = new RandomProtobuf(seed);
        String context = "seed " + seed + ", schema:\n" + schema.text();
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            String descriptor =
                    Base64.getEncoder().encodeToString(schema.file().toProto().toByteArray());
            int[] ids = {
                registry.register("orders-value", "PROTOBUF", schema.text()),
                registry.register("orders-value", "PROTOBUF", descriptor)
            };
            PublishedTopic orders = new PublishedTopic("string", "protobuf");
            orders.settings.put("table.schema.registry", registry.url());
            List<Message> written = new ArrayList<>();
            for (int i = 0; i < RECORDS; i++) {
                Message message = schema.message();
                written.add(message);
                orders.topic.add(0, null, framed(ids[i % 2], message));
                if (i == 1) {
                    // The types of later records meet columns that are already committed.
                    orders.publish(warehouse);
                }
            }
            orders.publish(warehouse);

            assertThat(orders.letters(warehouse)).as(context).isEmpty();
            Map<Long, Record> rows = new HashMap<>();
            try (CloseableIterable<Record> all =
                    IcebergGenerics.read(orders.table(warehouse)).build()) {
                all.forEach(row -> rows.put((Long) ((Record) row.getField("_kafka")).getField("offset"), row));
            }
            assertThat(rows).as(context).hasSize(RECORDS);
            for (int i = 0; i < RECORDS; i++) {
                Message message = written.get(i);
                Map<String, Object> row = fields(Objects.requireNonNull(rows.get((long) i)));
                row.remove("_kafka");
                Object type = row.remove("_type");
                if (type != null || i > 1) {
                    assertThat(type)
                            .as(context)
                            .isEqualTo(message.getDescriptorForType().getFullName());
                }
                assertThat(row).as("offset %d, %s", i, context).isEqualTo(expectedFields(message));
            }
        }
    }

    private static byte[] framed(int id, Message message) {
        byte[] encoded = message.toByteArray();
        return ByteBuffer.allocate(7 + encoded.length)
                .put((byte) 0)
                .putInt(id)
                .put((byte) 2)
                .put((byte) (2 * message.getDescriptorForType().getIndex()))
                .put(encoded)
                .array();
    }

    /** The columns that are not null. Fields of one name and different types have the columns f1, f1_1 and so on. */
    private static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new HashMap<>();
        for (int i = 0; i < record.size(); i++) {
            String name = record.struct().fields().get(i).name().replaceFirst("^(f\\d+)_\\d+$", "$1");
            Object value = actual(record.get(i));
            if (value != null) {
                assertThat(fields.put(name, value))
                        .as("second column of %s", name)
                        .isNull();
            }
        }
        return fields;
    }

    /** A column that two messages share may be wider than the field of one. */
    private static @Nullable Object actual(@Nullable Object value) {
        if (value instanceof Record record) {
            return fields(record);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(ProtobufPropertyTest::actual).toList();
        }
        if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> entries = new HashMap<>();
            map.forEach((key, one) -> entries.put(actual(key), actual(one)));
            return entries;
        }
        if (value instanceof Integer number) {
            return number.longValue();
        }
        if (value instanceof Float number) {
            return number.doubleValue();
        }
        return value instanceof ByteBuffer bytes ? ByteString.copyFrom(bytes.duplicate()) : value;
    }

    private static Map<String, Object> expectedFields(Message message) {
        Map<String, Object> fields = new HashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isMapField()) {
                Map<Object, Object> entries = new HashMap<>();
                List<FieldDescriptor> parts = field.getMessageType().getFields();
                for (Object element : (List<?>) message.getField(field)) {
                    Message entry = (Message) element;
                    entries.put(
                            expected(entry.getField(parts.get(0)), parts.get(0)),
                            expected(entry.getField(parts.get(1)), parts.get(1)));
                }
                fields.put(field.getName(), entries);
            } else if (field.isRepeated()) {
                List<?> elements = (List<?>) message.getField(field);
                fields.put(
                        field.getName(),
                        elements.stream().map(one -> expected(one, field)).toList());
            } else if (!field.hasPresence() || message.hasField(field)) {
                fields.put(field.getName(), expected(message.getField(field), field));
            }
        }
        return fields;
    }

    private static Object expected(Object value, FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> ((Integer) value).longValue();
            case UINT32, FIXED32 -> (Integer) value & 0xffff_ffffL;
            case UINT64, FIXED64 -> new BigDecimal(Long.toUnsignedString((Long) value));
            case FLOAT -> ((Float) value).doubleValue();
            case ENUM -> ((EnumValueDescriptor) value).getName();
            case MESSAGE -> expected((Message) value);
            default -> value;
        };
    }

    private static Object expected(Message message) {
        Descriptor type = message.getDescriptorForType();
        if (type.equals(Timestamp.getDescriptor())) {
            Timestamp time = Timestamp.newBuilder().mergeFrom(message).build();
            return Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).atOffset(ZoneOffset.UTC);
        }
        if (type.equals(Date.getDescriptor())) {
            Date date = Date.newBuilder().mergeFrom(message).build();
            return LocalDate.of(date.getYear(), date.getMonth(), date.getDay());
        }
        if (type.getFile().getName().endsWith("wrappers.proto")) {
            return expected(
                    message.getField(type.getFields().get(0)), type.getFields().get(0));
        }
        return type.getFields().isEmpty() ? Map.of("_present", true) : expectedFields(message);
    }
}
