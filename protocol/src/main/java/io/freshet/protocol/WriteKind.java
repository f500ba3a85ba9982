// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

/** What a client waits for, according to the handler of its request. The waits add up to {@link ConnectedClient.Waits}. */
public enum WriteKind {
    FULL_BATCH,
    ONE_RECORD,
    /** One record that is also a full batch. */
    ONE_LARGE_RECORD,
    OTHER_RECORDS,
    /** A commit that advances its group by one offset. */
    ONE_OFFSET,
    TRANSACTION_STATE,
    TRANSACTION_END,
    TRANSACTION_OFFSETS;

    /** A higher batch size gains little. */
    private static final int LARGE_BATCH_BYTES = 128 << 10;

    /** @param isFull whether the size of its batches limits the producer */
    public static WriteKind ofRecords(long records, long bytes, int batches, boolean isFull) {
        boolean canGrow = isFull && bytes <= (long) batches * LARGE_BATCH_BYTES;
        if (records == 1) {
            return canGrow ? ONE_LARGE_RECORD : ONE_RECORD;
        }
        return canGrow ? FULL_BATCH : OTHER_RECORDS;
    }

    /** The kind of a produce request whose parts took different paths. */
    public WriteKind and(WriteKind other) {
        return isFull() || other.isFull() ? FULL_BATCH : OTHER_RECORDS;
    }

    private boolean isFull() {
        return this == FULL_BATCH || this == ONE_LARGE_RECORD;
    }
}
