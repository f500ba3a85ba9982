// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.jmh;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.connect.IcebergSinkConfig;
import org.apache.iceberg.connect.data.SinkWriter;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * The writer of Iceberg's sink for Kafka Connect, behind a converter as in a worker. For JSON that is Kafka's own. Kafka has none for Avro:
 * here is the least that one must do.
 */
final class ConnectSink {
    private final SinkWriter writer;
    private final boolean isAvro;
    private final JsonConverter json = new JsonConverter();
    private final GenericDatumReader<GenericRecord> avro = new GenericDatumReader<>(Orders.SCHEMA);
    private final Schema schema = connectSchema();
    private BinaryDecoder decoder;

    ConnectSink(Catalog catalog, String table, boolean isAvro) {
        this.isAvro = isAvro;
        json.configure(Map.of("schemas.enable", "false"), false);
        writer = new SinkWriter(
                catalog,
                new IcebergSinkConfig(Map.of(
                        "iceberg.catalog.type",
                        "jdbc",
                        "iceberg.tables",
                        table,
                        "iceberg.tables.auto-create-enabled",
                        "true",
                        "iceberg.tables.evolve-schema-enabled",
                        "true")));
    }

    private static Schema connectSchema() {
        SchemaBuilder struct = SchemaBuilder.struct();
        Orders.SCHEMA
                .getFields()
                .forEach(field -> struct.field(
                        field.name(),
                        switch (field.schema().getType()) {
                            case LONG -> Schema.INT64_SCHEMA;
                            case INT -> Schema.INT32_SCHEMA;
                            case DOUBLE -> Schema.FLOAT64_SCHEMA;
                            case BOOLEAN -> Schema.BOOLEAN_SCHEMA;
                            default -> Schema.STRING_SCHEMA;
                        }));
        return struct.build();
    }

    void add(List<ConsumerRecord<byte[], byte[]>> records) throws IOException {
        List<SinkRecord> converted = new ArrayList<>(records.size());
        for (ConsumerRecord<byte[], byte[]> record : records) {
            SchemaAndValue value =
                    isAvro ? fromAvro(record.value()) : json.toConnectData(record.topic(), record.value());
            converted.add(new SinkRecord(
                    record.topic(),
                    record.partition(),
                    null,
                    null,
                    value.schema(),
                    value.value(),
                    record.offset(),
                    record.timestamp(),
                    record.timestampType()));
        }
        writer.save(converted);
    }

    private SchemaAndValue fromAvro(byte[] bytes) throws IOException {
        int start = Orders.AVRO_PREFIX.length;
        decoder = DecoderFactory.get().binaryDecoder(bytes, start, bytes.length - start, decoder);
        GenericRecord order = avro.read(null, decoder);
        Struct struct = new Struct(schema);
        for (Field field : schema.fields()) {
            Object value = order.get(field.index());
            struct.put(field, value instanceof CharSequence ? value.toString() : value);
        }
        return new SchemaAndValue(schema, struct);
    }

    /** Ends the files. */
    List<DataFile> finish() {
        return writer.completeWrite().writerResults().stream()
                .flatMap(result -> result.dataFiles().stream())
                .toList();
    }
}
