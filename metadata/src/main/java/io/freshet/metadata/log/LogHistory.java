// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * Checks whether the tables and the mirror were really derived from this log. An offset alone proves nothing, because a log that was
 * restored from a backup has different records at that offset. Thread-safe.
 */
public interface LogHistory {
    /** Of a log that nothing is older than. */
    LogHistory UNQUESTIONED = new LogHistory() {};

    /**
     * Whether the record at this offset was written in this epoch, according to the log or to a snapshot that ends directly after the
     * record. False if the log starts later.
     */
    default boolean has(OffsetAndEpoch record) {
        return true;
    }

    /** Whether the log cannot have had the record of this epoch at this offset, as far as can be known from what is left of it. */
    default boolean contradicts(OffsetAndEpoch record) {
        return false;
    }

    /** Whether nothing follows the rows of our tables in the snapshot. Reads its end. */
    default boolean endsWithRows(OffsetAndEpoch snapshotId) {
        return true;
    }
}
