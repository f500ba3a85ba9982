// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.undo;

import java.util.List;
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

    /** The earlier identities of an undeleted topic. {@code formerIds} has the first ID, and then the most recent ones. */
    record Lineage(Uuid topicId, String originalName, List<Uuid> formerIds) implements UndoEntry {
        @Override
        public Object subject() {
            return topicId;
        }
    }

    /** Records that retention removes are kept while this entry exists. The subject is a topic ID or {@link #CLUSTER}. */
    record Lowered(String subject, long untilMs) implements UndoEntry {}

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
