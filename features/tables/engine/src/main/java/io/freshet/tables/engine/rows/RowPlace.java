// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import org.apache.iceberg.data.Record;

/** The record that a row was made of. */
public record RowPlace(int partition, long offset) {
    public static RowPlace of(Record row) {
        Record from = (Record) row.getField(RowLayout.KAFKA);
        return new RowPlace((int) from.getField(RowLayout.PARTITION), (long) from.getField(RowLayout.OFFSET));
    }
}
