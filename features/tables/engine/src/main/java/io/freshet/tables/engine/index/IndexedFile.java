// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.iceberg.DataFile;

/**
 * What the index knows about a data file. The bit sets are never modified.
 *
 * @param number identifies the file in the entries of its keys; {@link #UNREAD} until all of them are stored. Numbers are not reused
 * @param byPosition the rows that position deletes or a deletion vector remove
 * @param byValue the rows that equality deletes remove
 */
record IndexedFile(String location, long sequenceNumber, long rows, int number, BitSet byPosition, BitSet byValue) {
    static final int UNREAD = 0;

    static IndexedFile of(DataFile file) {
        return new IndexedFile(
                file.location(), file.dataSequenceNumber(), file.recordCount(), UNREAD, new BitSet(), new BitSet());
    }

    boolean isOf(DataFile file) {
        return sequenceNumber == file.dataSequenceNumber() && rows == file.recordCount();
    }

    boolean isRead() {
        return number != UNREAD;
    }

    boolean isLive(int position) {
        return !byPosition.get(position) && !byValue.get(position);
    }

    long liveRows() {
        return rows - (byValue.isEmpty() ? byPosition : deleted()).cardinality();
    }

    private BitSet deleted() {
        BitSet all = (BitSet) byPosition.clone();
        all.or(byValue);
        return all;
    }

    IndexedFile numbered(int newNumber) {
        return new IndexedFile(location, sequenceNumber, rows, newNumber, byPosition, byValue);
    }

    /** If a deleted row is live again, as after a rollback, its key may have lost its entry, so the file must be read again. */
    IndexedFile withDeletes(BitSet newByPosition, BitSet newByValue) {
        BitSet restored = deleted();
        restored.andNot(newByPosition);
        restored.andNot(newByValue);
        return new IndexedFile(
                location, sequenceNumber, rows, restored.isEmpty() ? number : UNREAD, newByPosition, newByValue);
    }

    byte[] encode() {
        byte[] positions = byPosition.toByteArray();
        byte[] values = byValue.toByteArray();
        return ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES + positions.length + values.length)
                .putLong(sequenceNumber)
                .putLong(rows)
                .putInt(number)
                .putInt(positions.length)
                .put(positions)
                .put(values)
                .array();
    }

    static IndexedFile decode(String location, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long sequenceNumber = in.getLong();
        long rows = in.getLong();
        int number = in.getInt();
        byte[] positions = new byte[in.getInt()];
        in.get(positions);
        return new IndexedFile(location, sequenceNumber, rows, number, BitSet.valueOf(positions), BitSet.valueOf(in));
    }
}
