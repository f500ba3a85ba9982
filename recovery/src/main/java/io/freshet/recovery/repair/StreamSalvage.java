// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.broker.partition.SalvagedState;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.format.ObjectEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What one stream keeps of its damaged segments; see recovery/design/repair.md. Used by one thread. */
final class StreamSalvage {
    private static final SegmentCheckpoint NO_STATE = new SegmentCheckpoint(0, List.of(), new byte[0], List.of());

    private final Remains remains;
    private final long endOffset;
    private final NavigableMap<StreamSegment, SegmentCheckpoint> rewritten =
            new TreeMap<>(Comparator.comparingLong(StreamSegment::startOffset));
    private final Set<OffsetRange> gaps = new HashSet<>();

    /** By producer ID: the parts of transactions whose marker may be in a gap. */
    private final Map<Long, List<OffsetRange>> undecided = new HashMap<>();

    StreamSalvage(Remains remains, List<StreamSegment> manifest, Set<Long> damagedIds) {
        this.remains = remains;
        this.endOffset = manifest.get(manifest.size() - 1).endOffset();
        for (int i = 0; i < manifest.size(); i++) {
            if (damagedIds.contains(manifest.get(i).objectId())) {
                long firstUndecided = examine(manifest.get(i), i == 0 ? NO_STATE : checkpoint(manifest.get(i - 1)));
                for (int earlier = i - 1;
                        earlier >= 0 && manifest.get(earlier).endOffset() > firstUndecided;
                        earlier--) {
                    rewritten.put(manifest.get(earlier), checkpoint(manifest.get(earlier)));
                }
            }
        }
    }

    private SegmentCheckpoint checkpoint(StreamSegment row) {
        return Optional.ofNullable(rewritten.get(row))
                .or(() -> remains.checkpoint(row))
                .orElseThrow(() -> Salvage.changed(row));
    }

    /** Finds the gaps and the checkpoint of a damaged segment. Returns the first offset of the transactions that its gaps interrupt. */
    private long examine(StreamSegment row, SegmentCheckpoint previous) {
        SalvagedState state = new SalvagedState(previous, Clock.system());
        Map<Long, Long> openAtEnd =
                new SalvagedState(remains.checkpoint(row).orElse(NO_STATE), Clock.system()).skipGap();
        List<OffsetRange> found = new ArrayList<>();
        LongStream.Builder firstOffsets = LongStream.builder();
        remains.read(row, (batch, bytes) -> state.replay(bytes), gap -> {
            found.add(gap);
            state.skipGap().forEach((producerId, first) -> {
                if (openAtEnd.getOrDefault(producerId, Long.MAX_VALUE) <= first) {
                    return; // its marker is in a later segment
                }
                undecided
                        .computeIfAbsent(producerId, id -> new ArrayList<>())
                        .add(new OffsetRange(row.streamId(), first, gap.startOffset()));
                firstOffsets.add(first);
            });
        });
        gaps.addAll(found);
        SegmentCheckpoint own = remains.checkpoint(row).orElseGet(() -> state.checkpoint(row.endOffset()));
        // Without its marker, a consumer would also skip the later transactions of the producer.
        List<SegmentCheckpoint.AbortedTransaction> aborted = own.abortedTransactions().stream()
                .filter(transaction -> found.stream().noneMatch(gap -> gap.contains(transaction.lastOffset())))
                .toList();
        rewritten.put(
                row,
                new SegmentCheckpoint(
                        own.endOffset(), own.epochStarts(), own.producerState(), aborted, own.stateBlocks()));
        return firstOffsets.build().min().orElse(Long.MAX_VALUE);
    }

    /** The segments to replace, in offset order. */
    Set<StreamSegment> segments() {
        return rewritten.keySet();
    }

    /** The offsets from {@code startOffset} on that the replacements lack. */
    List<OffsetRange> losses(long startOffset) {
        List<OffsetRange> lost = new ArrayList<>(gaps);
        if (!undecided.isEmpty()) {
            segments()
                    .forEach(row -> read(row, (batch, bytes) -> {
                        if (isUndecided(batch)) {
                            lost.add(new OffsetRange(row.streamId(), batch.baseOffset(), batch.nextOffset()));
                        }
                    }));
        }
        return OffsetRange.joined(lost, startOffset);
    }

    private boolean isUndecided(RecordBatch batch) {
        return !batch.isControlBatch()
                && undecided.getOrDefault(batch.producerId(), List.of()).stream()
                        .anyMatch(range -> range.contains(batch.baseOffset()));
    }

    private void read(StreamSegment row, BiConsumer<RecordBatch, ByteBuffer> batches) {
        remains.read(row, batches, gap -> {
            if (!gaps.contains(gap)) {
                throw Salvage.changed(row);
            }
        });
    }

    /** Encodes the replacement of a segment, and calls {@code drain} after each batch. */
    void encode(StreamSegment row, ObjectEncoder encoder, Runnable drain) {
        encoder.begin(row.streamId(), row.startOffset(), row.endOffset());
        read(row, (batch, bytes) -> {
            if (!isUndecided(batch)) {
                encoder.addBatches(bytes);
                drain.run();
            }
        });
        if (row.endOffset() == endOffset && gaps.stream().anyMatch(gap -> gap.endOffset() == endOffset)) {
            encoder.addBatches(emptyBatch(endOffset - 1));
        }
        encoder.end(remains.withStateBlocks(row, checkpoint(row)));
    }

    /** A consumer reaches the end of a log only through a batch that ends there. */
    private static ByteBuffer emptyBatch(long offset) {
        ByteBuffer out = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                out,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return out.flip();
    }
}
