// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import io.freshet.storage.SegmentCheckpoint;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/** Reconstructs a segment's checkpoint from that of its predecessor and the batches that survive. Used by one thread. */
public final class SalvagedState {
    private final ProducerStates producers;
    private final LeaderEpochs epochs = new LeaderEpochs();
    private final long cleanedEndOffset;
    private long fillersEndOffset;

    /** @param previous its state blocks are not read, so idle producers may be forgotten */
    public SalvagedState(SegmentCheckpoint previous, Clock clock) {
        producers = new ProducerStates(
                new TopicPartition("salvaged", 0), new ProducerStateManagerConfig(Integer.MAX_VALUE, false), clock);
        producers.load(previous.producerState());
        previous.epochStarts().forEach(start -> epochs.assign(start.leaderEpoch(), start.startOffset()));
        cleanedEndOffset = ProducerSnapshots.cleanedEndOffset(previous.producerState());
        fillersEndOffset = ProducerSnapshots.fillersEndOffset(previous.producerState());
    }

    /** @param bytes exactly one batch */
    public void replay(ByteBuffer bytes) {
        MemoryRecords records = MemoryRecords.readableRecords(bytes);
        RecordBatch batch = records.batches().iterator().next();
        epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
        fillersEndOffset = FillerBatches.containsAny(bytes) ? batch.nextOffset() : fillersEndOffset;
        producers.replay(records);
    }

    /** Forgets all producers, because their sequences may have advanced. Returns the first offset of each open transaction, by producer ID. */
    public Map<Long, Long> skipGap() {
        Map<Long, Long> open = new HashMap<>();
        for (ProducerStateEntry producer : producers.active()) {
            producer.currentTxnFirstOffset().ifPresent(first -> open.put(producer.producerId(), first));
        }
        producers.forgetAll();
        return open;
    }

    public SegmentCheckpoint checkpoint(long endOffset) {
        return new SegmentCheckpoint(
                endOffset,
                epochs.toList(),
                producers.snapshot(cleanedEndOffset, fillersEndOffset),
                producers.abortedFrom(0));
    }
}
