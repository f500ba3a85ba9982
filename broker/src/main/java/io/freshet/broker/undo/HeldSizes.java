// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.partition.Partition;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Determines the {@link Lowered#heldBytes} of a leader's partitions. */
final class HeldSizes {
    private static final LogConfig KAFKA_DEFAULTS = new LogConfig(Map.of());
    private static final int MAX_MARKS_PER_REPORT = 500;
    private static final long MIN_SEGMENT_MS = 3_600_000;
    private static final int MIN_SEGMENT_BYTES = 64 << 20;

    private HeldSizes() {}

    /** The marks that need a change, each with only the changed sizes. */
    static List<Lowered> unreported(UndoState undo, Collection<Partition> led) {
        Map<String, Lowered> reports = new TreeMap<>();
        for (Partition partition : led) {
            int index = partition.id().partition();
            for (Lowered mark : undo.marks(partition.id().topicId())) {
                long knownBytes = mark.limitBytes(index);
                if (knownBytes == 0 || partition.isFailed()) {
                    continue;
                }
                long heldBytes = mark.heldBytes().containsKey(index)
                        ? knownBytes
                        : partition.stream().sizeBytes();
                if (mark.isOfCompaction()
                        && !mayPostpone(
                                partition.config(),
                                heldBytes,
                                partition.stream().sizeBytes())) {
                    heldBytes = 0;
                }
                // A partition that was closed meanwhile has dropped its tail.
                if (heldBytes < knownBytes && !partition.isFailed()) {
                    reports.computeIfAbsent(
                                    mark.subject(), subject -> new Lowered(subject, mark.untilMs(), new TreeMap<>()))
                            .heldBytes()
                            .put(index, heldBytes);
                }
            }
        }
        return reports.values().stream().limit(MAX_MARKS_PER_REPORT).toList();
    }

    /**
     * Log compaction does not wait if it is tuned to be prompt, or once Kafka would compact the later records too: when they fill a
     * segment and are half of the log.
     */
    static boolean mayPostpone(LogConfig topic, long heldBytes, long sizeBytes) {
        return topic.maxCompactionLagMs >= KAFKA_DEFAULTS.maxCompactionLagMs
                && topic.segmentMs >= MIN_SEGMENT_MS
                && topic.segmentSize() >= MIN_SEGMENT_BYTES
                && topic.minCleanableRatio >= KAFKA_DEFAULTS.minCleanableRatio
                && sizeBytes - heldBytes < Math.max(heldBytes, topic.segmentSize());
    }
}
