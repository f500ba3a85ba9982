// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.broker.partition.CleanablePartition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Finds compacted partitions whose newest records cannot wait for the next upload triggered by age or size. Only records in objects can be
 * cleaned, and {@code segment.ms} or {@code max.compaction.lag.ms} requires these to be cleanable by now; Kafka would have rolled their
 * segment. An upload includes all partitions, so it is requested at most once per interval. Confined to the cleaner's round.
 */
final class OverdueTails {
    private record Tail(long startOffset, long sinceNanos) {}

    private Map<TopicIdPartition, Tail> tails = new HashMap<>();
    private Map<TopicIdPartition, Tail> tailsBefore = new HashMap<>();
    private long mayUploadAtNanos = Long.MIN_VALUE;
    private boolean isOverdue;

    /** Begins a look at all compacted partitions. */
    void begin() {
        isOverdue = false;
        tailsBefore = tails;
        tails = new HashMap<>();
    }

    /** Notes one partition; looks come about {@code pauseMs} apart, so its records may be that much older than the last look. */
    void check(CleanablePartition partition, LogConfig topic, long nowNanos, long pauseMs) {
        long startOffset = partition.committedEndOffset();
        if (startOffset >= partition.highWatermark()) {
            return;
        }
        Tail tail = tailsBefore.get(partition.id());
        if (tail == null || tail.startOffset != startOffset) {
            tail = new Tail(startOffset, nowNanos);
        }
        tails.put(partition.id(), tail);
        long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - tail.sinceNanos) + pauseMs;
        isOverdue |= ageMs >= topic.maxSegmentMs();
    }

    /** Whether the look found a reason to upload now; the caller does so. */
    boolean mustUpload(long nowNanos, long pauseMs) {
        if (!isOverdue || (mayUploadAtNanos != Long.MIN_VALUE && nowNanos - mayUploadAtNanos < 0)) {
            return false;
        }
        mayUploadAtNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        return true;
    }
}
