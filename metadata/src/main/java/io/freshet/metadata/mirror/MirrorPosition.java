// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import java.util.List;

/**
 * The end of the mirror.
 *
 * @param endOffset the base offset of the next segment; 0 if the mirror has no segments
 * @param epoch Raft's epoch of the last record below it
 * @param timestampMs when that record was appended
 * @param snapshot the snapshot that the last segment depends on
 * @param segments the base offsets of all segments, ascending
 */
record MirrorPosition(long endOffset, int epoch, long timestampMs, SnapshotRef snapshot, List<Long> segments) {
    static final MirrorPosition EMPTY = new MirrorPosition(0, 0, -1, SnapshotRef.NONE, List.of());

    MirrorPosition {
        segments = List.copyOf(segments);
    }
}
