// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/**
 * By when the records of a partition had come, as far as this process saw it: the age of records that carry no time. Kafka
 * takes the time of the segment's file. It remembers a few looks for each partition that has such records, and forgets them
 * when the partition goes, so such records may stay longer than the limit, never shorter. Used by one thread.
 */
final class ArrivalTimes {
    /** Looks kept within one retention time: a record may stay longer by this fraction of it. */
    private static final int LOOKS = 16;

    private record Sample(long endOffset, long atMs) {}

    private final Map<TopicIdPartition, ArrayDeque<Sample>> samples = new HashMap<>();

    /** Records below {@code endOffset} are there at {@code nowMs}, on a clock that does not jump. */
    void seen(TopicIdPartition partition, long endOffset, long nowMs, long retentionMs) {
        ArrayDeque<Sample> known = samples.computeIfAbsent(partition, id -> new ArrayDeque<>());
        Sample last = known.peekLast();
        if (last == null || (endOffset > last.endOffset && nowMs - last.atMs >= retentionMs / LOOKS)) {
            known.add(new Sample(endOffset, nowMs));
        }
        Sample first = known.peekFirst();
        while (known.size() > 1 && first != null && nowMs - first.atMs > 2 * retentionMs) {
            known.pollFirst();
            first = known.peekFirst();
        }
    }

    /** For how many ms at least the records below {@code endOffset} have been there. */
    long ageMs(TopicIdPartition partition, long endOffset, long nowMs) {
        for (Sample sample : samples.getOrDefault(partition, new ArrayDeque<>())) {
            if (sample.endOffset >= endOffset) {
                return nowMs - sample.atMs;
            }
        }
        return 0;
    }

    /** Forgets all other partitions. */
    void retain(Collection<TopicIdPartition> partitions) {
        samples.keySet().retainAll(partitions);
    }
}
