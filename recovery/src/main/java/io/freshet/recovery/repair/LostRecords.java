// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import java.util.Optional;

/**
 * Offsets that cannot be recovered. The end is exclusive.
 *
 * @param partition {@code topic-partition}, or the stream if its topic is deleted or not visible to the user
 */
public record LostRecords(String partition, long startOffset, long endOffset) {
    public static LostRecords of(OffsetRange range, Optional<String> partition) {
        return new LostRecords(partition.orElse("stream " + range.streamId()), range.startOffset(), range.endOffset());
    }

    @Override
    public String toString() {
        return partition + ": offsets " + startOffset + " to " + (endOffset - 1);
    }
}
