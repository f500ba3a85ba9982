// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import io.freshet.storage.SegmentCheckpoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/**
 * The end of a log that is restored without its producers. Their sequences have advanced since, and no coordinator remembers their transactions.
 *
 * @param markers abort the open transactions, and follow the last batch
 * @param checkpoint the state after the markers
 */
public record RestoredEnd(List<ByteBuffer> markers, SegmentCheckpoint checkpoint) {
    /** @param last the checkpoint of the segment that ends at {@code endOffset} */
    public static RestoredEnd of(SegmentCheckpoint last, long endOffset, Clock clock) {
        ProducerStates producers = new ProducerStates(
                new TopicPartition("restored", 0), new ProducerStateManagerConfig(Integer.MAX_VALUE, false), clock);
        producers.load(last.producerState());
        int leaderEpoch = last.epochStarts().stream()
                .mapToInt(SegmentCheckpoint.EpochStart::leaderEpoch)
                .max()
                .orElse(0);
        List<ByteBuffer> markers = new ArrayList<>();
        for (ProducerStateEntry open : producers.withOpenTransaction()) {
            MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                    endOffset + markers.size(),
                    open.lastTimestamp(),
                    leaderEpoch,
                    open.producerId(),
                    open.producerEpoch(),
                    new EndTransactionMarker(ControlRecordType.ABORT, Math.max(0, open.coordinatorEpoch())));
            producers.replay(marker);
            markers.add(marker.buffer());
        }
        producers.forgetAll();
        return new RestoredEnd(
                markers,
                new SegmentCheckpoint(
                        endOffset + markers.size(),
                        last.epochStarts(),
                        producers.snapshot(
                                ProducerSnapshots.cleanedEndOffset(last.producerState()),
                                ProducerSnapshots.fillersEndOffset(last.producerState())),
                        Stream.concat(last.abortedTransactions().stream(), producers.abortedFrom(0).stream())
                                .toList()));
    }
}
