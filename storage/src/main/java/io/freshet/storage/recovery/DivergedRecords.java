// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.recovery;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.read.SegmentReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the records in this broker's lanes for partitions that moved in an unclean election, so that the number of discarded records can
 * be logged. A lane also holds untrimmed records that were committed before the election; the leader epoch history in the stream's last
 * segment distinguishes them. Used by the recovery thread.
 */
public final class DivergedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DivergedRecords.class);

    private final Map<Long, Old> streams = new TreeMap<>();

    private record Range(long baseOffset, long endOffset) {}

    private record Old(StreamState state, List<Range> ranges) {
        /** Offsets at or behind {@code cut}. */
        long countFrom(long cut) {
            return ranges.stream()
                    .mapToLong(range -> Math.max(0, range.endOffset() - Math.max(cut, range.baseOffset())))
                    .sum();
        }

        long firstOffset() {
            return ranges.stream().mapToLong(Range::baseOffset).min().orElse(0);
        }
    }

    void add(StreamState state, long baseOffset, long endOffset) {
        streams.computeIfAbsent(state.streamId(), id -> new Old(state, new ArrayList<>()))
                .ranges()
                .add(new Range(baseOffset, endOffset));
    }

    /** Logs one line per partition, either immediately or after the store has responded. */
    public void report(StreamMetadata metadata, SegmentReader reader) {
        streams.forEach((streamId, old) -> cut(old.state(), metadata, reader)
                .whenComplete((cut, error) ->
                        report(metadata.nameOf(streamId), old, error == null ? cut : OptionalLong.empty())));
    }

    private static void report(String name, Old old, OptionalLong cut) {
        if (cut.isEmpty()) {
            LOG.warn(
                    "{} had an unclean election: discarded up to {} records starting at offset {} from this"
                            + " broker's WAL",
                    name,
                    old.countFrom(0),
                    old.firstOffset());
        } else if (old.countFrom(cut.getAsLong()) > 0) {
            LOG.warn(
                    "{} had an unclean election: discarded {} records starting at offset {} from this broker's WAL",
                    name,
                    old.countFrom(cut.getAsLong()),
                    cut.getAsLong());
        }
    }

    /** Where the log went on without what is here; empty if that cannot be found out. */
    private static CompletableFuture<OptionalLong> cut(
            StreamState state, StreamMetadata metadata, SegmentReader reader) {
        if (state.endOffset() == state.startOffset()) {
            return CompletableFuture.completedFuture(OptionalLong.of(state.endOffset()));
        }
        try {
            List<StreamSegment> last = metadata.segments(state.streamId(), state.endOffset() - 1, 1);
            return last.isEmpty()
                    ? CompletableFuture.completedFuture(OptionalLong.empty())
                    : reader.checkpoint(last.get(0))
                            .thenApply(checkpoint -> OptionalLong.of(Math.min(
                                    state.endOffset(),
                                    startOfEra(checkpoint, LeaderEras.firstValid(state.leaderEpoch())))));
        } catch (FreshetException e) { // a node that keeps the manifests of its own partitions only
            return CompletableFuture.completedFuture(OptionalLong.empty());
        }
    }

    private static long startOfEra(SegmentCheckpoint checkpoint, int firstLeaderEpoch) {
        return checkpoint.epochStarts().stream()
                .filter(start -> start.leaderEpoch() >= firstLeaderEpoch)
                .mapToLong(EpochStart::startOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
