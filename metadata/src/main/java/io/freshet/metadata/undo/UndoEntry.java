// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.undo;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** One entry of the {@link UndoState}. Its kind and its subject identify it. */
public sealed interface UndoEntry
        permits UndoEntry.Closing,
                DeletedTopic,
                UndoEntry.Lineage,
                KeptRecords,
                UndoEntry.Lowered,
                UndoEntry.Defaults,
                UndoEntry.Purged,
                UndoEntry.InitialRetention {
    /** The subject of entries that exist once, or that apply to all topics. */
    String CLUSTER = "cluster";

    Object subject();

    /**
     * A topic that is deleted as soon as its leaders have uploaded all records. It accepts no more records from clients.
     *
     * @param successorId the deleted topic that takes the name in the same step, or the zero ID
     */
    record Closing(Uuid topicId, Uuid successorId) implements UndoEntry {
        @Override
        public Object subject() {
            return topicId;
        }
    }

    /**
     * The earlier identities of an undeleted topic.
     *
     * @param formerIds the first ID, and then the most recent ones
     * @param endOffsets those of its partitions at the undelete; empty below {@code freshet.version} 6
     */
    record Lineage(Uuid topicId, String originalName, List<Uuid> formerIds, List<Long> endOffsets)
            implements UndoEntry {
        @Override
        public Object subject() {
            return topicId;
        }
    }

    /**
     * A mark. While it exists, the records that retention removes are kept, or log compaction is postponed.
     *
     * @param subject a topic ID or {@link #CLUSTER} for retention, or {@link #compactionOf} a topic
     * @param heldBytes the size of each partition when its leader first saw the mark; 0 ends the mark for that partition
     */
    record Lowered(String subject, long untilMs, Map<Integer, Long> heldBytes) implements UndoEntry {
        private static final String COMPACTION = "/compaction";

        public Lowered(String subject, long untilMs) {
            this(subject, untilMs, Map.of());
        }

        public static String compactionOf(Uuid topicId) {
            return topicId + COMPACTION;
        }

        public boolean isOfCompaction() {
            return subject.endsWith(COMPACTION);
        }

        /** Unlimited until the partition's leader has reported its size. */
        public long limitBytes(int partition) {
            return heldBytes.getOrDefault(partition, Long.MAX_VALUE);
        }
    }

    /** The latest purge, after which brokers erase all removed records. */
    record Purged(long atMs) implements UndoEntry {
        @Override
        public Object subject() {
            return CLUSTER;
        }
    }

    /** The default retention that a broker has reported last. */
    record Defaults(RetentionLimits limits) implements UndoEntry {
        @Override
        public Object subject() {
            return CLUSTER;
        }
    }

    /** The default of {@link UndoState#RETENTION_MS_CONFIG}. Only new clusters have it. */
    record InitialRetention(long retentionMs) implements UndoEntry {
        @Override
        public Object subject() {
            return CLUSTER;
        }
    }
}
