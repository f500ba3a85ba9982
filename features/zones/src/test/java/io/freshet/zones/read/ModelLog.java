// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.FillerBatches;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StoredRange;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.tail.BatchSlices;
import io.freshet.wal.WalEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A partition whose batches have one offset each, and which writes real slots. */
final class ModelLog implements OwnedLog {
    static final int LEADER_EPOCH = 5;

    final PartitionKey key;
    final List<AbortedTransaction> aborted = new ArrayList<>();
    final List<Runnable> listeners = new ArrayList<>();
    final TreeMap<Long, ByteBuffer> batches = new TreeMap<>();
    final TreeMap<Long, StreamSegment> segments = new TreeMap<>();
    /** By start offset. */
    final TreeMap<Long, StoredRange> tail = new TreeMap<>();

    long logStartOffset;
    long highWatermark;
    long rewriteCount;
    boolean isFailed;
    boolean isSlotComplete = true;
    CompletableFuture<Void> abortedLookup = CompletableFuture.completedFuture(null);
    private final Map<Long, Long> openTransactions = new HashMap<>();
    private long endOffset;

    ModelLog(int partition) {
        key = new PartitionKey(new TopicIdPartition(new Uuid(-1, 7), partition, "remote"), LEADER_EPOCH);
    }

    ModelLog append(int count, int valueBytes) {
        for (int i = 0; i < count; i++) {
            SimpleRecord record = new SimpleRecord(1, new byte[valueBytes]);
            batches.put(
                    endOffset,
                    MemoryRecords.withRecords(endOffset, Compression.NONE, record)
                            .buffer());
            endOffset++;
        }
        return this;
    }

    ModelLog appendFiller() {
        ByteBuffer filler = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        FillerBatches.write(filler, endOffset, endOffset + 1);
        batches.put(endOffset++, filler.flip());
        return this;
    }

    ModelLog appendInTransaction(long producerId) {
        openTransactions.putIfAbsent(producerId, endOffset);
        return append(1, 10);
    }

    ModelLog endTransaction(long producerId, boolean aborts) {
        Long first = openTransactions.remove(producerId);
        if (first != null && aborts) {
            aborted.add(new AbortedTransaction(producerId, first, endOffset, first));
        }
        return append(1, 1);
    }

    /** The unacknowledged batches, as one WAL entry. */
    WalEntry pending() {
        return new Entry(streamId(), LEADER_EPOCH, highWatermark, endOffset, bytes(highWatermark, endOffset));
    }

    private record Entry(long streamId, int leaderEpoch, long baseOffset, long endOffset, ByteBuffer bytes)
            implements WalEntry {
        @Override
        public ByteBuffer payload() {
            return bytes.duplicate();
        }

        @Override
        public int payloadSizeBytes() {
            return bytes.remaining();
        }

        @Override
        public void onDurable(long lsn) {}

        @Override
        public void onFailed(FreshetException cause) {}
    }

    /** @param slotSizeBytes 0 for the block WAL */
    void acknowledge(boolean isExpress, long slot, int slotSizeBytes) {
        int size = pending().payloadSizeBytes();
        tail.put(
                highWatermark,
                slotSizeBytes == 0
                        ? new StoredRange.InMemory(highWatermark, endOffset, size)
                        : new StoredRange.InSlot(
                                highWatermark, endOffset, size, LEADER_EPOCH, isExpress, slot, slotSizeBytes, true));
        highWatermark = endOffset;
        List.copyOf(listeners).forEach(Runnable::run);
    }

    void commit(long objectId) {
        if (!tail.isEmpty()) {
            segments.put(
                    tail.firstKey(),
                    new StreamSegment(streamId(), tail.firstKey(), highWatermark, objectId, 1, -1, -1));
            tail.clear();
        }
    }

    void fail() {
        isFailed = true;
        List.copyOf(listeners).forEach(Runnable::run);
    }

    ByteBuffer bytes(long from, long to) {
        Collection<ByteBuffer> found = batches.subMap(from, to).values();
        ByteBuffer all = ByteBuffer.allocate(
                found.stream().mapToInt(ByteBuffer::remaining).sum());
        found.forEach(batch -> all.put(batch.duplicate()));
        return all.flip();
    }

    StreamRead read(long offset, int maxBytes, long toOffset, boolean minOneBatch) {
        ByteBuffer all = bytes(offset, toOffset);
        int size = BatchSlices.endPosition(all, 0, maxBytes, toOffset, minOneBatch);
        return size == 0
                ? StreamRead.EMPTY
                : new StreamRead(
                        List.of(SharedBytes.unpooled(all.slice(0, size))),
                        all.getLong(0),
                        BatchSlices.lastEndOffset(all, 0, size));
    }

    @Override
    public CompletableFuture<StreamRead> read(long offset, int maxBytes, long toOffset) {
        return CompletableFuture.completedFuture(read(offset, maxBytes, toOffset, true));
    }

    @Override
    public long streamId() {
        return 100L + key.id().partition();
    }

    @Override
    public String lane() {
        return "lane-" + key.id().partition();
    }

    @Override
    public long logStartOffset() {
        return logStartOffset;
    }

    @Override
    public long highWatermark() {
        return highWatermark;
    }

    @Override
    public long lastStableOffset() {
        return openTransactions.values().stream().reduce(highWatermark, Math::min);
    }

    @Override
    public long logEndOffset() {
        return endOffset;
    }

    @Override
    public long rewriteCount() {
        return rewriteCount;
    }

    @Override
    public boolean isFailed() {
        return isFailed;
    }

    /** The previous epoch ended at offset 1. */
    @Override
    public Optional<EpochEnd> epochEndOffset(int leaderEpoch) {
        return Optional.of(new EpochEnd(leaderEpoch, leaderEpoch < LEADER_EPOCH ? 1 : endOffset));
    }

    @Override
    public List<StoredRange> locate(long offset, long toOffset, int maxRanges) {
        if (tail.isEmpty() || offset < tail.firstKey()) {
            return segments.subMap(segments.floorKey(offset), toOffset).values().stream()
                    .limit(maxRanges)
                    .<StoredRange>map(StoredRange.InSegment::new)
                    .toList();
        }
        return tail.subMap(tail.floorKey(offset), toOffset).values().stream()
                .limit(maxRanges)
                .map(range -> range instanceof StoredRange.InSlot in
                        ? new StoredRange.InSlot(
                                in.startOffset(),
                                in.endOffset(),
                                in.sizeBytes(),
                                LEADER_EPOCH,
                                in.isExpress(),
                                in.slot(),
                                in.slotSizeBytes(),
                                isSlotComplete)
                        : range)
                .toList();
    }

    List<AbortedTransaction> abortedIn(long from, long to) {
        return aborted.stream()
                .filter(next -> next.lastOffset() >= from && next.firstOffset() < to)
                .toList();
    }

    @Override
    public CompletableFuture<List<AbortedTransaction>> abortedTransactions(long from, long to) {
        List<AbortedTransaction> found = abortedIn(from, to);
        return abortedLookup.thenApply(done -> found);
    }

    @Override
    public Runnable watch(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
