// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.recovery.OpenStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.BlockHeader;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectParts;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.ObjectName;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads what is intact of segments. Used by one thread. */
final class Remains {
    private static final int CACHED_OBJECTS = 16;

    private final List<OpenStore> stores;
    private final Map<Long, List<Opened>> opened = new LinkedHashMap<>(CACHED_OBJECTS, 0.75f, true);

    private record Opened(ObjectBytes bytes, ObjectLayout layout) {}

    /** @param stores each block is read from any of them that has it intact */
    Remains(List<OpenStore> stores) {
        this.stores = stores;
    }

    /** The copies of the object, beginning with the one that lists the most blocks. */
    private List<Opened> open(StreamSegment row) {
        if (opened.size() > CACHED_OBJECTS) {
            opened.remove(opened.keySet().iterator().next());
        }
        return opened.computeIfAbsent(
                row.objectId(),
                id -> stores.stream()
                        .flatMap(store -> store.bytes(ObjectKeys.dataKey(id)).stream())
                        .map(bytes -> new Opened(bytes, new ObjectInspector(bytes, new ObjectName.OfData(id)).layout()))
                        .filter(object -> object.layout.header() == null
                                || object.layout.header().objectId() == id)
                        .sorted(Comparator.comparing((Opened copy) -> !copy.layout.isIndexRead())
                                .thenComparingInt(copy -> -copy.layout.blocks().size()))
                        .toList());
    }

    /** Empty if the trailer is lost. */
    Optional<SegmentCheckpoint> checkpoint(StreamSegment row) {
        return open(row).stream()
                .flatMap(object -> object.layout.segments().stream())
                .filter(trailer -> trailer.segment().streamId() == row.streamId()
                        && trailer.segment().endOffset() >= row.endOffset())
                .findFirst()
                .map(SegmentTrailer::checkpoint);
    }

    /** Loads the state blocks of a segment's checkpoint. If one is damaged, the summary in the trailer becomes the whole state. */
    SegmentCheckpoint withStateBlocks(StreamSegment row, SegmentCheckpoint checkpoint) {
        return checkpoint.withStateBlocks(fromAnyCopy(
                        row,
                        copy -> checkpoint.stateBlocks().stream()
                                .map(StateBlock.Stored.class::cast)
                                .map(block -> ObjectParts.stateBlock(
                                        block, copy.bytes.read(block.position(), block.sizeBytes())))
                                .toList())
                .orElse(List.of()));
    }

    /** Visits each batch of the intact blocks, and the gaps between them, in offset order. */
    void read(StreamSegment row, BiConsumer<RecordBatch, ByteBuffer> batches, Consumer<OffsetRange> gaps) {
        List<BlockEntry> blocks = open(row).stream()
                .limit(1)
                .flatMap(found -> found.layout.blocks().stream())
                .filter(block -> block.streamId() == row.streamId()
                        && block.endOffset() > row.startOffset()
                        && block.baseOffset() < row.endOffset())
                .toList();
        // Log compaction also leaves offsets between blocks unused.
        boolean lacksBlocks = blocks.stream().mapToLong(BlockEntry::dataBytes).sum() < row.sizeBytes();
        boolean mayLack = lacksBlocks;
        long next = row.startOffset();
        for (BlockEntry block : blocks) {
            ByteBuffer bytes = fromAnyCopy(row, copy -> batchesOf(copy, block)).orElse(null);
            if (bytes == null) {
                mayLack = true;
                continue;
            }
            if (mayLack && block.baseOffset() > next) {
                gaps.accept(new OffsetRange(row.streamId(), next, block.baseOffset()));
            }
            mayLack = lacksBlocks;
            int position = 0;
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.baseOffset() >= next && batch.nextOffset() <= row.endOffset()) {
                    batches.accept(batch, bytes.slice(position, batch.sizeInBytes()));
                    next = batch.nextOffset();
                }
                position += batch.sizeInBytes();
            }
        }
        if (mayLack && next < row.endOffset()) {
            gaps.accept(new OffsetRange(row.streamId(), next, row.endOffset()));
        }
    }

    private static ByteBuffer batchesOf(Opened object, BlockEntry block) {
        ByteBuffer bytes = object.bytes.read(block.position(), block.sizeBytes());
        BlockHeader.verify(object.layout.objectId(), 0, block, bytes);
        return bytes.slice(ObjectFormat.BLOCK_HEADER_BYTES, block.dataBytes());
    }

    private <T> Optional<T> fromAnyCopy(StreamSegment row, Function<Opened, T> read) {
        return open(row).stream()
                .flatMap(copy -> unlessCorrupt(() -> read.apply(copy)).stream())
                .findFirst();
    }

    /** Reads twice, because bytes can also be damaged in transit. */
    private static <T> Optional<T> unlessCorrupt(Supplier<T> read) {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return Optional.of(read.get());
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.CORRUPT) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }
}
