// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.TypeMerge;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Finds the column types that a table needs for the records that it rejects because their schema has changed. Used by one thread. */
public final class WiderColumns {
    private final Decoders decoders;
    private final RowColumns present;
    private final RowColumns wider;
    private final ExcludedFields excluded;

    /** @param times the paths of fields that are to be partitioned by time */
    public WiderColumns(GrowingTable table, Set<String> times, Decoders decoders) {
        this.decoders = decoders;
        present = new RowColumns(table, times, TypeMerge.Mode.WRITE);
        wider = new RowColumns(table, times, TypeMerge.Mode.REWRITE);
        excluded = new ExcludedFields(table.table(), present.layout());
    }

    public void add(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        if (!fit(present, record)) {
            fit(wider, record);
        }
    }

    private boolean fit(RowColumns columns, ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        byte[] keyBytes = record.key();
        byte[] valueBytes = record.value();
        try {
            DecodedValue key =
                    keyBytes == null ? null : excluded.key(decoders.keys().decode(keyBytes, record.headers()));
            DecodedValue value = valueBytes == null
                    ? null
                    : excluded.value(decoders.values().decode(valueBytes, record.headers()), columns::placed);
            columns.fit(
                    key,
                    value,
                    layout ->
                            layout.row(record, key == null ? null : key.value(), value == null ? null : value.value()));
            return true;
        } catch (RuntimeException | StackOverflowError e) {
            if (e instanceof FreshetException known && known.kind() != ErrorKind.INVALID) {
                throw known;
            }
            return false;
        }
    }

    /** The table's columns have their own IDs in it. */
    public Schema schema() {
        return wider.layout().schema();
    }
}
