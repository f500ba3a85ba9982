// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import org.apache.kafka.common.TopicPartition;

/**
 * What the leader of a linked partition knows about its writes. Times are durations, so clocks need not agree.
 *
 * @param epoch of the linked topic, as the leader has applied it
 * @param isDrained writes are held in this epoch, and none is in flight, neither to the source nor to the local log
 * @param hasUnknownOutcome a recent forwarded write was not acknowledged, but may still appear in the source's log
 * @param forwardedEndOffset the end of the last forwarded write that the source acknowledged to this leader; -1 if there is none
 * @param logEndOffset of the local log; final for this epoch if the partition is drained and being returned
 * @param directWriteAgoMs since this leader last found a record in the source's log that it had not forwarded; -1 if it never has
 * @param observedForMs for how long this leader has been looking for such records
 * @param problem why the last forwarded write failed; empty unless the link or the source was at fault
 */
public record WriteStatus(
        String topic,
        int partition,
        long epoch,
        int leaderEpoch,
        boolean isDrained,
        boolean hasUnknownOutcome,
        long forwardedEndOffset,
        long logEndOffset,
        long directWriteAgoMs,
        long observedForMs,
        String problem) {
    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }

    /** The time for which no direct write to the source has been observed. */
    public long quietForMs() {
        return directWriteAgoMs < 0 ? observedForMs : directWriteAgoMs;
    }
}
