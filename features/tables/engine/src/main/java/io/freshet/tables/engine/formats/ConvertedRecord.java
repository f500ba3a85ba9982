// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.rows.RowChange;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * What became of a record.
 *
 * @param row null if the record does not fit, or writes no row
 * @param change what it does to an upsert table; null in an append-only table, or if it changes nothing
 * @param reason why it does not fit; otherwise empty
 * @param isBlocking whether publishing must stop before it, for {@code reason}
 */
public record ConvertedRecord(
        ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
        @Nullable Record row,
        @Nullable RowChange change,
        String reason,
        boolean isBlocking) {
    ConvertedRecord(
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
            @Nullable Record row,
            @Nullable RowChange change,
            String reason) {
        this(record, row, change, reason, false);
    }

    public boolean isFitting() {
        return reason.isEmpty();
    }

    /** Whether it is a TRUNCATE or a part of a key change, whose effect on an upsert table depends on the records of other partitions. */
    public boolean dependsOnOtherPartitions() {
        if (change instanceof RowChange.Write write) {
            return write.isMove() || write.oldKey() != null;
        }
        if (change instanceof RowChange.Delete delete) {
            return delete.isMove();
        }
        return change != null || record.headers().lastHeader(KeyedRecords.OLD_KEY) != null;
    }
}
