// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import io.freshet.tables.engine.topic.TopicLog.TopicIdentity;
import java.util.HashMap;
import java.util.Map;

/**
 * Determines where a round starts, and checks that the topic still has the records that follow those in the table.
 *
 * @param topic the identity of the log when the publisher started
 */
record StartOffsets(TopicIdentity topic, TopicLog log, PublishSettings settings) {
    /** Moves the log to the first unpublished offsets, and returns the progress there. INVALID if the topic does not continue the table. */
    Map<Integer, PartitionProgress> seek(TablePosition position, Map<Integer, OffsetRange> ranges) {
        position.head().ifPresent(head -> requireOwner(head.topic(), head.topicId()));
        if (!log.identity().equals(topic)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Topic " + topic.name() + " was deleted and re-created; publish it to another table with --table");
        }
        Map<Integer, PartitionProgress> known =
                position.head().map(StreamHead::partitions).orElse(Map.of());
        Map<Integer, PartitionProgress> from = new HashMap<>();
        Map<Integer, Long> offsets = new HashMap<>();
        ranges.forEach((partition, range) -> {
            PartitionProgress before = known.getOrDefault(partition, PartitionProgress.at(range.start()));
            PartitionProgress now = checked(partition, before, range);
            from.put(partition, now);
            offsets.put(partition, now.next());
        });
        log.seek(offsets);
        return from;
    }

    /** INVALID if the table belongs to another topic. */
    void requireOwner(String owner, String ownerId) {
        if (!ownerId.equals(topic.id())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + settings.table() + " belongs to topic " + owner + " with ID " + ownerId + ", not to "
                            + topic.name() + " with ID " + topic.id() + "; specify another table with --table");
        }
    }

    private PartitionProgress checked(int partition, PartitionProgress before, OffsetRange range) {
        if (before.next() > range.end()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Partition " + partition + " of " + settings.topic() + " ends at offset " + range.end()
                            + ", but the table " + settings.table() + " is published up to offset " + before.next()
                            + ": the topic has lost records. Publish it to another table with --table");
        }
        if (before.next() >= range.start()) {
            return before;
        }
        if (!settings.acceptLoss()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Partition " + partition + " of " + settings.topic() + " starts at offset " + range.start()
                            + ": records from offset " + before.next()
                            + " were deleted before they were published. To continue without them, use "
                            + "--accept-loss");
        }
        return before.withLostUpTo(range.start());
    }
}
