// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.jspecify.annotations.Nullable;

/** The committed records of one topic. Used by one thread; errors are FreshetExceptions. */
public interface TopicLog extends AutoCloseable {
    /** The topic's current identity in the cluster. */
    TopicIdentity identity();

    /**
     * The offsets that can be read now, by partition.
     *
     * @return for each partition of the topic
     */
    Map<Integer, OffsetRange> ranges();

    /** Whether the topic's {@code cleanup.policy} includes {@code compact}. */
    default boolean isCompacted() {
        return false;
    }

    /** The offsets of the first records with this time stamp or a later one; the end of a partition that has none. */
    Map<Integer, Long> offsetsAt(long timestampMs);

    /** The first record with this timestamp or a later one, of each partition that has one. */
    default Map<Integer, OffsetAndTimestamp> firstAt(Set<Integer> partitions, long timestampMs) {
        return Map.of();
    }

    /** Whether the records after the latest {@link #seek} must be read in the order of {@link #poll}, and so by one writer. */
    default boolean isMerging() {
        return false;
    }

    /** Whether the table is already past all of these records, so that none of them can be skipped any more. */
    default boolean isPublished() {
        return false;
    }

    /** Reads these partitions from these offsets on. */
    void seek(Map<Integer, Long> offsets);

    /** Records in the order of each partition; MISSING if the topic has deleted what comes next. */
    List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> poll(Duration timeout);

    /** Why {@link #poll} fails until the next {@link #seek}; empty if it can continue. The records that it has returned are valid. */
    default Optional<FreshetException> blocker() {
        return Optional.empty();
    }

    /** The offset after all that {@link #poll} has returned or passed over. */
    long position(int partition);

    /** Another reader of this topic, which also gives records of aborted transactions. The caller closes it. */
    TopicLog withAborted();

    @Override
    void close();

    /** A topic that is re-created with the same name has a different ID. */
    record TopicIdentity(String name, String id) {}

    /** The offsets from {@code start}, inclusive, to {@code end}, exclusive. */
    record OffsetRange(long start, long end) {}
}
