// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import org.apache.kafka.common.TopicPartition;

/**
 * What the leader of a copied partition reports. It travels between brokers as JSON.
 *
 * @param epoch of the linked topic, as the leader saw it before it read the offsets
 * @param endOffset the end of what is copied and durable
 * @param lastStableOffset below {@code endOffset} while a copied transaction is open
 * @param sourceEndOffset the source's high watermark; -1 if it is not known yet
 * @param sourceEndAgeMs since the source reported it; -1 if it has not
 * @param lagMs since the copy last had all that the source had reported, or since copying began on this leader; 0 if it has all now
 * @param problem why copying is stopped or being retried, and what to do; empty if there is none
 * @param skipped the offsets that the source deleted before they were copied, and the tombstones that it may have removed, as sentences; empty if none
 */
public record CopyStatus(
        String topic,
        int partition,
        long epoch,
        int leaderEpoch,
        State state,
        long startOffset,
        long endOffset,
        long lastStableOffset,
        long sourceEndOffset,
        long sourceEndAgeMs,
        long bytesPerSecond,
        long lagMs,
        String problem,
        String skipped) {
    public enum State {
        /** The end of the copy has not been compared with the source yet, so equal offsets prove nothing. */
        STARTING,
        COPYING,
        /** The source no longer has the records that were copied. Nothing more is copied to any partition of the topic. */
        DIVERGED
    }

    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }

    /** In offsets; -1 if the source's end is not known yet. */
    public long lag() {
        return sourceEndOffset < 0 ? -1 : Math.max(0, sourceEndOffset - endOffset);
    }

    /** Whether the copy is known to continue the source's log, and ends exactly at {@code offset}. */
    public boolean endsAt(long offset) {
        return state == State.COPYING && endOffset == offset;
    }
}
