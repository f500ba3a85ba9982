// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.group.StoredGroups;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Reads the records of {@code __consumer_offsets} from objects and slots. Used by one thread, which delegates the reads. */
final class OffsetsTopicScan {
    private final Function<String, OpenStore> stores;
    private final RecoveryListener listener;
    private final Map<Long, Integer> partitionsByStream;
    private final StoredGroups groups = new StoredGroups();
    private final Set<Long> unreadableStreams = new HashSet<>();

    private record Block(String key, BlockEntry entry, ObjectBytes object) {
        ByteBuffer batches() {
            return object.read(entry.position() + ObjectFormat.BLOCK_HEADER_BYTES, entry.dataBytes());
        }
    }

    private record Loaded(Block block, ByteBuffer batches) {}

    /**
     * @param stores the store that holds each key
     * @param partitionsByStream the streams of the topic
     */
    OffsetsTopicScan(
            Function<String, OpenStore> stores, RecoveryListener listener, Map<Long, Integer> partitionsByStream) {
        this.stores = stores;
        this.listener = listener;
        this.partitionsByStream = partitionsByStream;
    }

    /** Reads the topic's blocks in the objects and slots with these keys. */
    StoredGroups read(ParallelReads reads, Collection<String> keys) {
        List<Block> blocks = new ArrayList<>();
        reads.forEach(List.copyOf(keys), this::blocksOf, blocks::addAll);
        reads.forEach(blocks, block -> new Loaded(block, block.batches()), this::add);
        return groups;
    }

    private List<Block> blocksOf(String key) {
        OpenStore store = stores.apply(key);
        ObjectLayout layout =
                ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, false).layout();
        if (layout == null) {
            return List.of();
        }
        ObjectBytes object = store.bytes(key, layout.sizeBytes());
        return layout.blocks().stream()
                .filter(entry -> partitionsByStream.containsKey(entry.streamId()))
                .map(entry -> new Block(key, entry, object))
                .toList();
    }

    private void add(Loaded loaded) {
        long streamId = loaded.block.entry.streamId();
        try {
            groups.add(partitionsByStream.getOrDefault(streamId, 0), loaded.batches);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            if (unreadableStreams.add(streamId)) {
                listener.progress("rebuild: WARNING: stream " + streamId + " is mapped to __consumer_offsets, but "
                        + loaded.block.key + " contains other data for it. If the map is wrong, correct it and rebuild"
                        + " again before you start the node. " + e.getMessage());
            }
        }
    }
}
