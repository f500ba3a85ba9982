// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * A segment that an upload adds to its stream's manifest.
 *
 * @param segment the segment; its start must equal the manifest's end
 * @param leaderEpoch the epoch under which the uploader owns the stream; a stale one is rejected (FENCED)
 */
public record SegmentCommit(StreamSegment segment, int leaderEpoch) {}
