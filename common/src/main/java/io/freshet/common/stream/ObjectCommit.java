// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.List;

/**
 * An uploaded object and the segments that it adds, committed by one quorum command. The commit is atomic per segment: segments of deleted
 * or fenced streams are skipped and reported, and the others are committed.
 *
 * @param objectId id from a reserved range; its key is {@link ObjectKeys#dataKey(long)}
 * @param sizeBytes size of the whole object
 * @param brokerId the writer
 * @param brokerEpoch the writer's registration; a stale one is rejected (FENCED)
 * @param segments the object's segments, sorted by stream id and start offset
 */
public record ObjectCommit(
        long objectId, long sizeBytes, int brokerId, long brokerEpoch, List<SegmentCommit> segments) {
    public ObjectCommit {
        segments = List.copyOf(segments);
    }
}
