// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/** Tables store sums of digests, so the digest of a row must never change. */
class RowDigestTest {
    private static Record plainRow() {
        byte[] text = "Grüße an alle 🦆".getBytes(StandardCharsets.UTF_8);
        RecordHeaders headers = new RecordHeaders();
        headers.add("trace", text).add("empty", null);
        return RowLayout.of(RowLayout.schema(ColumnFormat.raw, ColumnFormat.string))
                .row(new ConsumerRecord<>(
                        "t", 3, 77, 1_000, TimestampType.CREATE_TIME, 0, 0, text, text, headers, Optional.empty()));
    }

    @Test
    void ofARowWithoutFields() {
        assertThat(RowDigest.of(plainRow(), false)).isEqualTo(6734704622209761540L);
    }

    @Test
    void ofARowWithEachKindOfValue() {
        Record inner = GenericRecord.create(Types.StructType.of(NestedField.optional(99, "n", Types.LongType.get())));
        inner.set(0, 5L);
        List<Object> values = Arrays.asList(
                plainRow().getField(RowLayout.KAFKA),
                "",
                "exactly8",
                "Grüße 世界",
                -7,
                Long.MIN_VALUE,
                1.5f,
                -0.25,
                true,
                false,
                null,
                new BigDecimal("12.50"),
                LocalDate.of(2026, 1, 31),
                new byte[] {1, -2, 3},
                ByteBuffer.wrap(new byte[] {0, 1, 2, 3, 4, 5, 6, 7, 8, -9, 10, 11}, 1, 10),
                inner,
                Arrays.asList("a", null, 1),
                Map.of("k", 1, "l", List.of()));
        List<NestedField> columns = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            // The digest looks at a column's number, and not at its type.
            columns.add(NestedField.optional(i + 1, i == 0 ? RowLayout.KAFKA : "c" + i, Types.StringType.get()));
        }
        Record row = GenericRecord.create(new Schema(columns));
        for (int i = 0; i < values.size(); i++) {
            row.set(i, values.get(i));
        }

        assertThat(RowDigest.of(row, true)).isEqualTo(4542373363273245907L);
    }
}
