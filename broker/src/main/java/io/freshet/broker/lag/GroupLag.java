// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import java.util.List;

/**
 * How far one consumer group was behind at one moment.
 *
 * @param type {@code Classic}, {@code Consumer}, {@code Share} or {@code Streams}, as Kafka's tools show it
 * @param state such as {@code Stable} or {@code Empty}
 * @param members −1 if not known
 * @param partitions those that the group has committed an offset of, by topic and number
 */
public record GroupLag(String group, String type, String state, int members, List<PartitionLag> partitions) {
    public static final long UNKNOWN = -1;

    public GroupLag {
        partitions = List.copyOf(partitions);
    }

    /**
     * The lag of one partition.
     *
     * @param committedOffset for a share group, its start offset
     * @param endOffset the high watermark; {@link #UNKNOWN} if the leader did not report it
     * @param records offsets from the committed one to the end, as Kafka's tools count; {@link #UNKNOWN} without an end
     * @param behindMs age of the group's first unread record, by its timestamp; 0 if there is none, {@link #UNKNOWN} if it could not be
     *     read
     * @param isOutsideLog whether the committed offset is before the start or beyond the end of the log
     */
    public record PartitionLag(
            String topic,
            int partition,
            long committedOffset,
            long endOffset,
            long records,
            long behindMs,
            boolean isOutsideLog) {}

    public long offsetsOutsideLog() {
        return partitions.stream().filter(PartitionLag::isOutsideLog).count();
    }

    /** Over all partitions; those that are unknown count nothing. */
    public long records() {
        return partitions.stream()
                .mapToLong(partition -> Math.max(0, partition.records()))
                .sum();
    }

    /** Of the partition that is latest; {@link #UNKNOWN} if none is known. */
    public long behindMs() {
        return partitions.stream().mapToLong(PartitionLag::behindMs).max().orElse(UNKNOWN);
    }
}
