// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class RowLayoutTest {
    private static final byte[] NO_TEXT = {(byte) 0xff, 0};

    private final RowLayout layout = RowLayout.of(RowLayout.schema(ColumnFormat.raw, ColumnFormat.string));

    private static ConsumerRecord<byte[], byte[]> record(long timestampMs, String header) {
        RecordHeaders headers = new RecordHeaders();
        headers.add(header, NO_TEXT).add("empty", null);
        return new ConsumerRecord<>(
                "t",
                3,
                17,
                timestampMs,
                TimestampType.CREATE_TIME,
                2,
                1,
                NO_TEXT,
                new byte[] {'x'},
                headers,
                Optional.empty());
    }

    @Test
    void aRowHoldsAllOfARecord() {
        Record row = layout.row(record(1_500, "h"));
        Record from = (Record) row.getField("_kafka");
        assertThat(from.getField("partition")).isEqualTo(3);
        assertThat(from.getField("offset")).isEqualTo(17L);
        assertThat(from.getField("timestamp")).isEqualTo(OffsetDateTime.parse("1970-01-01T00:00:01.5Z"));
        assertThat((List<?>) from.getField("headers"))
                .extracting(header -> ((Record) header).getField("key"), header -> ((Record) header).getField("value"))
                .containsExactly(tuple("h", ByteBuffer.wrap(NO_TEXT)), tuple("empty", null));
        assertThat(row.getField("key")).isEqualTo(ByteBuffer.wrap(NO_TEXT));
        assertThat(row.getField("value")).isEqualTo("x");
    }

    @Test
    void timestampsThatTheColumnCannotHoldAreNull() {
        for (long timestampMs : new long[] {-1, Long.MAX_VALUE}) {
            Record from = (Record) layout.row(record(timestampMs, "h")).getField("_kafka");
            assertThat(from.getField("timestamp")).isNull();
        }
    }

    @Test
    void theDigestDistinguishesRows() {
        long digest = RowDigest.of(layout.row(record(1, "h")), false);
        assertThat(RowDigest.of(layout.row(record(1, "h")), false)).isEqualTo(digest);
        assertThat(RowDigest.of(layout.row(record(2, "h")), false)).isNotEqualTo(digest);
        assertThat(RowDigest.of(layout.row(record(1, "i")), false)).isNotEqualTo(digest);
    }

    @Test
    void aTableOfOtherColumnsIsRejectedWithTheReason() {
        Schema other = new Schema(Types.NestedField.optional(1, "key", Types.StringType.get()));
        assertThatThrownBy(() -> RowLayout.of(other))
                .hasMessageContaining("The table's column _kafka.partition is missing")
                .hasMessageContaining("--table");
    }
}
