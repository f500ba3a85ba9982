// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import java.time.Duration;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What undo protects in a partition whose log compaction was enabled recently: all records for a short time, and then those that
 * Kafka would have in its active segment. Thread-safe.
 */
final class CompactionDelay {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionDelay.class);

    private static final Duration DELAY = Duration.ofMinutes(15);
    private static final long MIN_SEGMENT_MS = 3_600_000;
    private static final int MIN_SEGMENT_BYTES = 64 << 20;

    private final CleanablePartition partition;
    private final Clock clock;

    private long markUntilMs;
    private long markSeenNanos;

    /** Saves reading the manifest rows below it again. Any earlier value is valid too. */
    private volatile long activeStartOffset;

    CompactionDelay(CleanablePartition partition, Clock clock) {
        this.partition = partition;
        this.clock = clock;
    }

    long uncleanableFrom(Lowered mark, LogConfig topic) {
        return !isTuned(topic) && isRecent(mark) ? 0 : findActiveStart(topic);
    }

    private static boolean isTuned(LogConfig topic) {
        return topic.maxCompactionLagMs < Long.MAX_VALUE
                || topic.segmentMs < MIN_SEGMENT_MS
                || topic.segmentSize() < MIN_SEGMENT_BYTES
                || topic.minCleanableRatio < LogConfig.DEFAULT_MIN_CLEANABLE_DIRTY_RATIO;
    }

    private synchronized boolean isRecent(Lowered mark) {
        if (mark.untilMs() != markUntilMs) {
            markUntilMs = mark.untilMs();
            markSeenNanos = clock.nanoTime();
            LOG.info(
                    "Log compaction of {} waits {} minutes, so that a mistaken cleanup.policy can be reverted."
                            + " To start it now, run freshet topic purge {}",
                    partition.id().topicPartition(),
                    DELAY.toMinutes(),
                    partition.id().topic());
        }
        return clock.nanoTime() - markSeenNanos < DELAY.toNanos();
    }

    /** Applies Kafka's rules for rolling a segment to the dirty segments, without dividing any. */
    private long findActiveStart(LogConfig topic) {
        long startOffset =
                Math.max(activeStartOffset, Math.max(partition.storedStartOffset(), partition.cleanedEndOffset()));
        long maxAgeMs = topic.segmentMs < MIN_SEGMENT_MS ? topic.maxSegmentMs() : topic.maxCompactionLagMs;
        long sizeBytes = 0;
        long firstMs = -1;
        SegmentCursor segments = new SegmentCursor(partition, startOffset);
        for (StreamSegment next = segments.next(); next != null; next = segments.next()) {
            if (rolls(topic, sizeBytes, firstMs, next)) {
                startOffset = Math.max(startOffset, next.startOffset());
                sizeBytes = 0;
                firstMs = -1;
            }
            if (firstMs < 0) {
                firstMs = next.minTimestampMs() >= 0 ? next.minTimestampMs() : next.maxTimestampMs();
            }
            if (rolls(topic, sizeBytes, firstMs, next) || (firstMs >= 0 && clock.wallMs() - firstMs > maxAgeMs)) {
                startOffset = next.endOffset();
                sizeBytes = 0;
                firstMs = -1;
            } else {
                sizeBytes += next.sizeBytes();
            }
        }
        activeStartOffset = startOffset;
        return startOffset;
    }

    private static boolean rolls(LogConfig topic, long sizeBytes, long firstMs, StreamSegment next) {
        return sizeBytes + next.sizeBytes() > topic.segmentSize()
                || (firstMs >= 0 && next.maxTimestampMs() - firstMs > topic.maxSegmentMs());
    }
}
