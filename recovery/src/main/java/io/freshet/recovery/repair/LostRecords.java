// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import java.util.Optional;

/**
 * Offsets that cannot be recovered. The end is exclusive.
 *
 * @param partition {@code topic-partition}, with a prefix if the topic is deleted, or the stream if the topic is not visible to the user
 */
public record LostRecords(String partition, long startOffset, long endOffset) {
    public static LostRecords of(OffsetRange range, Optional<String> partition) {
        return new LostRecords(partition.orElse("stream " + range.streamId()), range.startOffset(), range.endOffset());
    }

    /** Distinguishes the partition of a deleted topic from that of an existing topic with the same name. */
    public static String deleted(String partition) {
        return "deleted " + partition;
    }

    @Override
    public String toString() {
        return partition + ": offsets " + startOffset + " to " + (endOffset - 1);
    }
}
