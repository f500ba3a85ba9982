// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.partition.ProducerSnapshots;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.ObjectName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/** Reads the partitions of a point from the objects that were restored. Used by one thread, which delegates the reads. */
final class RestoredLogs {
    private static final int PAGE = 1000;

    private final MirroredState state;
    private final OpenStore store;
    private final ParallelReads reads;
    private final SalvagedPoint salvaged;

    RestoredLogs(MirroredState state, OpenStore store, ParallelReads reads, SalvagedPoint salvaged) {
        this.salvaged = salvaged;
        this.state = state;
        this.store = store;
        this.reads = reads;
    }

    OpenStore store() {
        return store;
    }

    TopicsImage topics() {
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

    /** {@link Long#MAX_VALUE} if there is no such partition. */
    long endOffset(TopicImage topic, int partition) {
        OptionalLong streamId = state.manifests().streamId(topic.id(), partition);
        return streamId.isEmpty() ? Long.MAX_VALUE : state.endOffset(streamId.getAsLong());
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
        Map<Long, List<StreamSegment>> byObject = topics().topicsByName().keySet().stream()
                .flatMap(topic -> streams(topic).stream())
                .flatMap(streamId -> lastSegment(streamId).stream())
                .collect(Collectors.groupingBy(StreamSegment::objectId));
        Set<String> partitions = new TreeSet<>();
        reads.forEach(
                List.copyOf(byObject.values()),
                segments -> {
                    ObjectLayout layout = layout(segments.get(0));
                    return segments.stream()
                            .filter(last -> ProducerSnapshots.openTransactions(
                                            checkpoint(layout, last).producerState())
                                    > 0)
                            .toList();
                },
                open -> open.forEach(last -> state.manifests()
                        .partition(last.streamId())
                        .ifPresent(partition -> partitions.add(partition.toString()))));
        return List.copyOf(partitions);
    }

    Optional<StreamSegment> lastSegment(long streamId) {
        return state.manifests().segments(streamId, Math.max(0, state.endOffset(streamId) - 1), 1).stream()
                .findFirst()
                .map(salvaged::current);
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
                    page,
                    row -> blocks(salvaged.current(row)),
                    blocks -> blocks.forEach(block -> block.visit(visitor)));
            page = state.manifests()
                    .segments(streamId, page.get(page.size() - 1).endOffset(), PAGE);
        }
    }

    private record Block(StreamSegment row, ObjectBytes object, BlockEntry entry) {
        void visit(Consumer<RecordBatch> visitor) {
            ByteBuffer bytes = object.read(entry.position() + ObjectFormat.BLOCK_HEADER_BYTES, entry.dataBytes());
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.nextOffset() > row.startOffset() && batch.baseOffset() < row.endOffset()) {
                    batch.ensureValid();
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
