// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.partition.ProducerSnapshots;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.BlockHeader;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectParts;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.ObjectName;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/** Reads the partitions of a point from the objects that were restored. Used by one thread, which delegates the reads. */
final class RestoredLogs implements OffsetClamps.Bounds {
    private static final int PAGE = 1000;

    private final MirroredState state;
    private final OpenStore store;
    private final ParallelReads reads;
    private final UnaryOperator<StreamSegment> current;

    /** @param current maps a segment of the point to its replacement, if it has one */
    RestoredLogs(MirroredState state, OpenStore store, ParallelReads reads, UnaryOperator<StreamSegment> current) {
        this.current = current;
        this.state = state;
        this.store = store;
        this.reads = reads;
    }

    OpenStore store() {
        return store;
    }

    @Override
    public TopicsImage topics() {
        return state.image().topics();
    }

    /** The streams of a topic, ascending by ID. */
    List<Long> streams(String name) {
        TopicImage topic = topics().getTopic(name);
        return topic == null
                ? List.of()
                : topic.partitions().keySet().stream()
                        .flatMapToLong(partition -> state.manifests().streamId(topic.id(), partition).stream())
                        .sorted()
                        .boxed()
                        .toList();
    }

    @Override
    public long endOffset(TopicImage topic, int partition) {
        OptionalLong streamId = state.manifests().streamId(topic.id(), partition);
        return streamId.isEmpty() ? Long.MAX_VALUE : state.endOffset(streamId.getAsLong());
    }

    @Override
    public long startOffset(TopicImage topic, int partition) {
        return stream(state.manifests().streamId(topic.id(), partition).orElseThrow())
                .startOffset();
    }

    StreamState stream(long streamId) {
        return state.manifests().stream(streamId).orElseThrow();
    }

    Map<String, Long> endOffsets() {
        Map<String, Long> ends = new TreeMap<>();
        for (TopicImage topic : topics().topicsById().values()) {
            topic.partitions().keySet().forEach(index -> ends.put(topic.name() + "-" + index, endOffset(topic, index)));
        }
        return ends;
    }

    /** The partitions whose last segment ends inside a transaction. */
    List<String> withOpenTransactions() {
        Set<String> partitions = new TreeSet<>();
        forEachLastCheckpoint(
                (streamId, last) -> ProducerSnapshots.openTransactions(last.producerState()), (streamId, open) -> {
                    if (open > 0) {
                        state.manifests()
                                .partition(streamId)
                                .ifPresent(partition -> partitions.add(partition.toString()));
                    }
                });
        return List.copyOf(partitions);
    }

    /** Visits each partition's stream with the snapshots that make up its producer state, newest first. */
    void forEachProducerState(BiConsumer<Long, List<byte[]>> visitor) {
        forEachLastCheckpoint(this::producerState, visitor);
        reads.forEach(
                allStreams().filter(streamId -> lastSegment(streamId).isEmpty()).toList(),
                streamId -> Map.entry(streamId, trimmedState(streamId)),
                found -> visitor.accept(found.getKey(), found.getValue()));
    }

    Stream<Long> allStreams() {
        return topics().topicsByName().keySet().stream().flatMap(topic -> streams(topic).stream());
    }

    private <T> void forEachLastCheckpoint(BiFunction<Long, SegmentCheckpoint, T> read, BiConsumer<Long, T> visitor) {
        Map<Long, List<StreamSegment>> byObject = allStreams()
                .flatMap(streamId -> lastSegment(streamId).stream())
                .collect(Collectors.groupingBy(StreamSegment::objectId));
        reads.forEach(
                List.copyOf(byObject.values()),
                segments -> {
                    ObjectLayout layout = layout(segments.get(0));
                    return segments.stream()
                            .collect(Collectors.toMap(
                                    StreamSegment::streamId,
                                    last -> read.apply(last.streamId(), checkpoint(layout, last))));
                },
                found -> found.forEach(visitor));
    }

    private List<byte[]> producerState(long streamId, SegmentCheckpoint last) {
        List<byte[]> snapshots = new ArrayList<>(List.of(last.producerState()));
        long endOffset = last.stateBlocks().isEmpty() ? 0 : last.endOffset();
        while (endOffset > 0) {
            long wanted = endOffset;
            StateBlock.Stored block = stateBlock(last, wanted)
                    .or(() -> segmentBefore(streamId, wanted).flatMap(row -> stateBlock(checkpoint(row), wanted)))
                    .orElse(null);
            if (block == null) {
                snapshots.addAll(trimmedState(streamId));
                break;
            }
            ObjectBytes object = store.bytes(ObjectKeys.dataKey(block.objectId()), block.endPosition());
            snapshots.add(ObjectParts.stateBlock(block, object.read(block.position(), block.sizeBytes()))
                    .bytes());
            endOffset = block.baseOffset();
        }
        return snapshots;
    }

    private static Optional<StateBlock.Stored> stateBlock(SegmentCheckpoint checkpoint, long endOffset) {
        return checkpoint.stateBlocks().stream()
                .filter(block -> block.endOffset() == endOffset)
                .map(StateBlock.Stored.class::cast)
                .findFirst();
    }

    private List<byte[]> trimmedState(long streamId) {
        long endOffset = stream(streamId).endOffset();
        return endOffset == 0
                ? List.of()
                : RestoredCheckpoints.producerState(store, ObjectKeys.checkpointKey(streamId, endOffset));
    }

    Optional<StreamSegment> lastSegment(long streamId) {
        return segmentBefore(streamId, state.endOffset(streamId));
    }

    private Optional<StreamSegment> segmentBefore(long streamId, long offset) {
        return state.manifests().segments(streamId, Math.max(0, offset - 1), 1).stream()
                .filter(row -> row.startOffset() < offset)
                .findFirst()
                .map(current);
    }

    SegmentCheckpoint checkpoint(StreamSegment segment) {
        return checkpoint(layout(segment), segment);
    }

    private SegmentCheckpoint checkpoint(ObjectLayout layout, StreamSegment row) {
        return layout.segments().stream()
                .filter(trailer -> trailer.segment().streamId() == row.streamId()
                        && trailer.segment().endOffset() >= row.endOffset())
                .findFirst()
                .orElseThrow(() -> damaged(row))
                .checkpoint();
    }

    /** Visits the batches of a stream in order. */
    void forEachBatch(long streamId, Consumer<RecordBatch> visitor) {
        List<StreamSegment> page = state.manifests().segments(streamId, 0, PAGE);
        while (!page.isEmpty()) {
            reads.forEach(
                    page, row -> blocks(current.apply(row)), blocks -> blocks.forEach(block -> block.visit(visitor)));
            page = state.manifests()
                    .segments(streamId, page.get(page.size() - 1).endOffset(), PAGE);
        }
    }

    /** Searches a stream from its end. */
    Optional<RecordBatch> lastBatch(long streamId, Predicate<RecordBatch> filter) {
        Deque<RecordBatch> found = new ArrayDeque<>();
        Optional<StreamSegment> row = lastSegment(streamId);
        while (row.isPresent() && found.isEmpty()) {
            List<Block> blocks = blocks(row.get());
            for (int i = blocks.size() - 1; i >= 0 && found.isEmpty(); i--) {
                blocks.get(i).visit(found::add);
                found.removeIf(filter.negate());
            }
            row = segmentBefore(streamId, row.get().startOffset());
        }
        return Optional.ofNullable(found.peekLast());
    }

    private record Block(StreamSegment row, ObjectBytes object, BlockEntry entry) {
        void visit(Consumer<RecordBatch> visitor) {
            ByteBuffer block = object.read(entry.position(), entry.sizeBytes());
            BlockHeader.verify(row.objectId(), 0, entry, block);
            ByteBuffer bytes = block.slice(ObjectFormat.BLOCK_HEADER_BYTES, entry.dataBytes());
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.nextOffset() > row.startOffset() && batch.baseOffset() < row.endOffset()) {

                    visitor.accept(batch);
                }
            }
        }
    }

    private List<Block> blocks(StreamSegment row) {
        ObjectLayout layout = layout(row);
        ObjectBytes object = store.bytes(ObjectKeys.dataKey(row.objectId()), layout.sizeBytes());
        return layout.blocks().stream()
                .filter(entry -> entry.streamId() == row.streamId()
                        && entry.endOffset() > row.startOffset()
                        && entry.baseOffset() < row.endOffset())
                .map(entry -> new Block(row, object, entry))
                .toList();
    }

    private ObjectLayout layout(StreamSegment row) {
        String key = ObjectKeys.dataKey(row.objectId());
        long sizeBytes = store.stat(key).orElseThrow(() -> damaged(row)).sizeBytes();
        ObjectLayout layout = new ObjectInspector(store.bytes(key, sizeBytes), ObjectName.of(key)).layout();
        if (!layout.damages().isEmpty()) {
            throw damaged(row);
        }
        return layout;
    }

    private FreshetException damaged(StreamSegment row) {
        return new FreshetException(
                ErrorKind.CORRUPT,
                "The restored object " + ObjectKeys.dataKey(row.objectId()) + " in " + store.describe()
                        + " is missing or damaged. Retry; if that fails, restore another point into an empty store");
    }
}
