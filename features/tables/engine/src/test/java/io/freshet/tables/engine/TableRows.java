// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.VariantValues;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;

/** The rows of a table as texts, by partition and offset, each as often as it is there. */
public final class TableRows {
    private record Row(int partition, long offset, String text) {}

    private TableRows() {}

    public static List<String> of(Table table) throws IOException {
        return read(table, TableRows::row);
    }

    /** The same for tables whose values have fields: all of them that are not null. */
    public static List<String> withFields(Table table) throws IOException {
        return read(table, record -> {
            Row row = row(record, "");
            return new Row(row.partition(), row.offset(), row.text() + fields(record));
        });
    }

    /** The same for dead letters, with what was wrong. */
    public static List<String> withReasons(Table table) throws IOException {
        return read(table, record -> {
            Row row = row(record);
            return new Row(row.partition(), row.offset(), row.text() + ": " + record.getField("reason"));
        });
    }

    private static List<String> read(Table table, Function<Record, Row> text) throws IOException {
        table.refresh();
        List<Row> rows = new ArrayList<>();
        try (CloseableIterable<Record> records = IcebergGenerics.read(table).build()) {
            records.forEach(record -> rows.add(text.apply(record)));
        }
        rows.sort(Comparator.comparingInt(Row::partition).thenComparingLong(Row::offset));
        return rows.stream().map(Row::text).toList();
    }

    private static Row row(Record record) {
        return row(record, text(record.getField("key")) + "=" + text(record.getField("value")));
    }

    private static Row row(Record record, String text) {
        Record from = (Record) record.getField("_kafka");
        int partition = (int) from.getField("partition");
        long offset = (long) from.getField("offset");
        return new Row(partition, offset, partition + "/" + offset + " " + text);
    }

    private static String fields(Record record) {
        List<String> fields = new ArrayList<>();
        for (int i = 0; i < record.size(); i++) {
            String name = record.struct().fields().get(i).name();
            Object value = record.get(i);
            // Iceberg's reader adds the position to the rows of files that have position deletes.
            if (value != null && !name.equals("_kafka") && !name.equals("_pos")) {
                fields.add(name + "=" + (value instanceof Record nested ? fields(nested) : withoutVariants(value)));
            }
        }
        return fields.toString();
    }

    /** Replaces variants with their JSON. */
    private static @Nullable Object withoutVariants(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
            map.forEach((key, one) -> entries.put(key, withoutVariants(one)));
            return entries;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(TableRows::withoutVariants).toList();
        }
        return value instanceof Variant variant ? JsonText.of(VariantValues.decode(variant)) : value;
    }

    private static @Nullable String text(@Nullable Object value) {
        return value instanceof ByteBuffer bytes
                ? StandardCharsets.UTF_8.decode(bytes.duplicate()).toString()
                : (String) value;
    }
}
