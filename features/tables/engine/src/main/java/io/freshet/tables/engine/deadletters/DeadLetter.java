// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import io.freshet.tables.engine.rows.RowDigest;
import io.freshet.tables.engine.rows.RowPlace;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * A record that did not fit, as it is in the table of dead letters.
 *
 * @param record as the topic had it
 * @param reason why it did not fit
 * @param digest of its row
 */
public record DeadLetter(ConsumerRecord<byte @Nullable [], byte @Nullable []> record, String reason, long digest) {
    private static final long NO_TIMESTAMP = -1;

    static DeadLetter of(Record row, String topic) {
        Record from = (Record) row.getField("_kafka");
        OffsetDateTime time = (OffsetDateTime) from.getField("timestamp");
        RecordHeaders headers = new RecordHeaders();
        List<?> all = (List<?>) from.getField("headers");
        if (all != null) {
            all.forEach(one ->
                    headers.add((String) ((Record) one).getField("key"), bytes(((Record) one).getField("value"))));
        }
        byte[] key = bytes(row.getField("key"));
        byte[] value = bytes(row.getField("value"));
        RowPlace place = RowPlace.of(row);
        ConsumerRecord<byte @Nullable [], byte @Nullable []> record = new ConsumerRecord<>(
                topic,
                place.partition(),
                place.offset(),
                time == null ? NO_TIMESTAMP : time.toInstant().toEpochMilli(),
                TimestampType.CREATE_TIME,
                key == null ? 0 : key.length,
                value == null ? 0 : value.length,
                key,
                value,
                headers,
                Optional.empty());
        Object reason = row.getField(DeadLetterLayout.REASON);
        return new DeadLetter(record, reason == null ? "" : reason.toString(), RowDigest.of(row, false));
    }

    private static byte @Nullable [] bytes(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        ByteBuffer buffer = ((ByteBuffer) value).duplicate();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    public RowPlace place() {
        return new RowPlace(record.partition(), record.offset());
    }
}
