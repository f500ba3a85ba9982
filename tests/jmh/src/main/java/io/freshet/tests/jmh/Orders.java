// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.jmh;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

/** Records of ten columns, the same in each run. */
final class Orders {
    static final String TOPIC = "orders";
    /** A zero and the id of the schema. */
    static final byte[] AVRO_PREFIX = {0, 0, 0, 0, 1};

    static final Schema SCHEMA = SchemaBuilder.record("order")
            .fields()
            .requiredLong("id")
            .requiredLong("customer")
            .requiredLong("created")
            .requiredInt("quantity")
            .requiredDouble("price")
            .requiredBoolean("paid")
            .requiredString("country")
            .requiredString("item")
            .requiredString("email")
            .requiredString("note")
            .endRecord();

    private static final long FIRST_TIME_MS = 1_767_225_600_000L;

    private Orders() {}

    static List<ConsumerRecord<byte[], byte[]>> records(int count, boolean isAvro) throws IOException {
        Random random = new Random(1);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (long id = 0; id < count; id++) {
            GenericData.Record order = order(id, random);
            byte[] value = isAvro ? avro(order) : order.toString().getBytes(StandardCharsets.UTF_8);
            records.add(new ConsumerRecord<>(
                    TOPIC,
                    0,
                    id,
                    FIRST_TIME_MS + id,
                    TimestampType.CREATE_TIME,
                    -1,
                    value.length,
                    null,
                    value,
                    new RecordHeaders(),
                    Optional.empty()));
        }
        return records;
    }

    private static GenericData.Record order(long id, Random random) {
        long customer = random.nextInt(100_000);
        GenericData.Record order = new GenericData.Record(SCHEMA);
        order.put("id", id);
        order.put("customer", customer);
        order.put("created", FIRST_TIME_MS + id);
        order.put("quantity", 1 + random.nextInt(9));
        order.put("price", random.nextInt(10_000) / 100.0);
        order.put("paid", random.nextBoolean());
        order.put("country", "country " + customer % 30);
        order.put("item", "item " + random.nextInt(1_000));
        order.put("email", "customer" + customer + "@example.com");
        order.put("note", "reference " + Long.toHexString(random.nextLong()));
        return order;
    }

    private static byte[] avro(GenericData.Record order) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(AVRO_PREFIX);
        new GenericDatumWriter<>(SCHEMA).write(order, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }
}
