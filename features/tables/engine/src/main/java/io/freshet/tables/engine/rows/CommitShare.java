// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import org.apache.iceberg.Schema;

/**
 * What one of several writers may add to a commit, so that the committer's memory does not grow with their number.
 *
 * @param files of rows. A writer may exceed it by as many again
 * @param upserts the records of an upsert table, whose keys the committer compares
 */
public record CommitShare(int files, long upserts) {
    private static final int MIN_FILES = 10;

    /** {@link KeyHashes} needs up to 24 bytes for a key. */
    private static final int SLOT_BYTES_PER_KEY = 64;

    /** Divides the memory of the calling thread, which is the committer's. */
    public static CommitShare of(Schema schema, int writers) {
        long slotBytes = WriterMemory.slotBytes();
        return new CommitShare(
                Math.max(MIN_FILES, FileLimits.ofSlot(slotBytes).maxFiles(schema) / writers),
                Math.max(1, slotBytes / SLOT_BYTES_PER_KEY / writers));
    }
}
