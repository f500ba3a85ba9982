// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.List;

/**
 * The commit of a compaction: in each stream, consecutive {@code removed} segments are replaced by {@code inserted} ones that cover the
 * same offsets. It is a compare-and-swap per stream: if a removed segment does not match the manifest exactly, that stream is unchanged.
 *
 * @param brokerId the broker that ran the compaction
 * @param brokerEpoch its registration; a stale one is rejected (FENCED)
 * @param objects the new, already durable objects that the inserted segments reference
 * @param removed segments as read from the manifests, sorted by stream id and start offset
 * @param inserted their replacements, sorted alike
 */
public record SegmentReplacement(
        int brokerId,
        long brokerEpoch,
        List<NewObject> objects,
        List<StreamSegment> removed,
        List<StreamSegment> inserted) {
    public SegmentReplacement {
        objects = List.copyOf(objects);
        removed = List.copyOf(removed);
        inserted = List.copyOf(inserted);
    }

    /** An uploaded object: its id, from a reserved range, and its size. */
    public record NewObject(long objectId, long sizeBytes) {}
}
