// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Converts JSON values for a table that rejects mismatches, without writing files, so that a test can afford many cases. */
final class ColumnsFixture {
    private final GrowingTable table;
    private final RowConverter converter;

    ColumnsFixture(Warehouse warehouse, Map<String, String> settings) {
        this(new PublishedTopic("string", "json").rejectingMismatches().table(warehouse), settings);
    }

    ColumnsFixture(Table stored, Map<String, String> settings) {
        RowSettings rows = RowSettings.of(settings);
        table = new GrowingTable(stored, ConfiguredArrangement.of(rows));
        converter = new RowConverter(table, Decoders.of(stored, rows, () -> true), false);
    }

    Schema schema() {
        return table.schema();
    }

    /** The columns that are not null, or the reason why there is no row. */
    String convert(String json) {
        return convertTogether(json).get(0);
    }

    List<String> convertTogether(String... values) {
        List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = new ArrayList<>();
        for (String json : values) {
            records.add(new ConsumerRecord<byte @Nullable [], byte @Nullable []>(
                    "orders", 0, 0, null, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        }
        List<String> texts = new ArrayList<>();
        converter.convert(records).forEach(converted -> texts.add(text(converted)));
        return texts;
    }

    private static String text(ConvertedRecord converted) {
        Record row = converted.row();
        return row == null ? converted.reason() : text(row);
    }

    private static String text(Record row) {
        List<String> parts = new ArrayList<>();
        for (NestedField column : row.struct().fields()) {
            Object value = row.getField(column.name());
            if (value != null && !column.name().equals("_kafka")) {
                parts.add(column.name() + "=" + text(value));
            }
        }
        return String.join(" ", parts);
    }

    private static String text(Object value) {
        if (value instanceof ByteBuffer bytes) {
            return HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes));
        }
        return value instanceof Record struct ? "(" + text(struct) + ")" : value.toString();
    }
}
