// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.compact.InputIndexes.Input;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.BlockHeader;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.read.StateBlockReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a rewrite's inputs, in the order of its output. They are read directly from the store, one window ahead of the
 * caller. Within a window, the adjacent blocks of an object are one request, and the requests run in parallel. At most two windows are
 * in memory. The caller's steps follow one another.
 */
final class InputBlocks {
    private static final int MAX_REQUEST_BYTES = 8 << 20;

    /** Where inputs are read from. */
    record Source(
            ObjectStore store, IndexCache indexes, ReadThrottle pace, Executor executor, LongConsumer unreadable) {}

    private static final class Block {
        private final long objectId;
        private final int number;
        private final BlockEntry entry;
        private @Nullable ByteBuffer bytes;

        private Block(long objectId, int number, BlockEntry entry) {
            this.objectId = objectId;
            this.number = number;
            this.entry = entry;
        }
    }

    private final Source source;
    private final Rewrite rewrite;
    private final long windowBytes;
    private final List<Block> blocks = new ArrayList<>();
    private List<Input> inputs = List.of();
    private int input;
    private int takenOfInput;
    private int nextBlock;
    private int loadedEnd;
    private long takenOfWindowBytes;

    /** The window after the current one; completes with the number of the block after it. */
    private @Nullable CompletableFuture<Integer> loading;

    private volatile long failedObjectId = -1;

    /** @param windowBytes exceeded only by a window of a single block */
    InputBlocks(Source source, Rewrite rewrite, long windowBytes) {
        this.source = source;
        this.rewrite = rewrite;
        this.windowBytes = windowBytes;
    }

    /** The object that caused a failure of this reader; -1 if there was none. */
    long failedObjectId() {
        return failedObjectId;
    }

    private void failed(long objectId) {
        failedObjectId = objectId;
        source.unreadable.accept(objectId);
    }

    /** Loads state blocks of the inputs. Call it after the last window, whose memory they use. */
    CompletableFuture<List<StateBlock.Loaded>> loadStateBlocks(List<StateBlock> stored) {
        long sizeBytes = stored.stream().mapToLong(StateBlock::sizeBytes).sum();
        return source.pace
                .acquire(sizeBytes)
                .thenCompose(turn -> new StateBlockReader(source.store, this::failed).load(stored));
    }

    /** Whether the next step needs no {@link #advance}. */
    boolean isReady() {
        return !inputs.isEmpty() && (isSegmentFinished() || nextBlock < loadedEnd);
    }

    /** Whether all segments were finished. */
    boolean isFinished() {
        return !inputs.isEmpty() && input == inputs.size();
    }

    /** The segment whose blocks are next. This and the following methods require {@link #isReady}. */
    StreamSegment segment() {
        return inputs.get(input).segment();
    }

    boolean isSegmentFinished() {
        return takenOfInput == inputs.get(input).blocks().size();
    }

    /** Moves to the next segment. The result has a producer state only if the finished segment is the last of its group. */
    SegmentCheckpoint finishSegment() {
        takenOfInput = 0;
        return inputs.get(input++).checkpoint();
    }

    /** Passes the batches of the next block to {@code reader}. Its failure, too, is attributed to the block's object. */
    void takeBlock(Consumer<ByteBuffer> reader) {
        Block block = blocks.get(nextBlock++);
        takenOfInput++;
        ByteBuffer bytes = Objects.requireNonNull(block.bytes, "the block is not loaded");
        block.bytes = null;
        try {
            BlockHeader.verify(block.objectId, block.number, block.entry, bytes);
            reader.accept(bytes.position(ObjectFormat.BLOCK_HEADER_BYTES));
        } catch (FreshetException e) {
            failed(block.objectId);
            throw e;
        }
        takenOfWindowBytes += block.entry.sizeBytes();
        // Until now, the caller may have referred to the previous window.
        if (loading == null && loadedEnd < blocks.size() && takenOfWindowBytes >= windowBytes / 3) {
            loading = loadWindow();
        }
    }

    /** Opens the inputs, or waits for the next window. Fails with MISSING, CORRUPT or as the store does. */
    CompletableFuture<Void> advance() {
        if (inputs.isEmpty()) {
            return new InputIndexes(rewrite, source.indexes, source.executor, this::failed)
                    .open(windowBytes)
                    .thenAccept(this::opened);
        }
        CompletableFuture<Integer> window = loading != null ? loading : loadWindow();
        loading = null;
        takenOfWindowBytes = 0;
        return window.thenAccept(end -> loadedEnd = end);
    }

    private void opened(List<Input> found) {
        for (Input each : found) {
            int number = each.firstBlock();
            for (BlockEntry entry : each.blocks()) {
                blocks.add(new Block(each.segment().objectId(), number++, entry));
            }
        }
        inputs = found;
    }

    private CompletableFuture<Integer> loadWindow() {
        List<List<Block>> requests = new ArrayList<>();
        Map<Long, List<Block>> lastRequestByObject = new LinkedHashMap<>();
        long sizeBytes = 0;
        int end = loadedEnd;
        for (; end < blocks.size(); end++) {
            Block block = blocks.get(end);
            List<Block> request = lastRequestByObject.get(block.objectId);
            long gapBytes = request == null ? -1 : gapBytes(request, block);
            sizeBytes += Math.max(0, gapBytes) + block.entry.sizeBytes();
            if (sizeBytes > windowBytes && end > loadedEnd) {
                break;
            }
            if (request == null || gapBytes < 0) {
                request = new ArrayList<>();
                requests.add(request);
                lastRequestByObject.put(block.objectId, request);
            }
            request.add(block);
        }
        int windowEnd = end;
        return InParallel.forEach(requests, InParallel.MAX_REQUESTS, source.executor, this::read)
                .thenApply(nothing -> windowEnd);
    }

    /** The unneeded bytes between a request and {@code block}; negative if the block needs another request. */
    private long gapBytes(List<Block> request, Block block) {
        long gapBytes =
                block.entry.position() - request.get(request.size() - 1).entry.endPosition();
        boolean fits = block.entry.endPosition() - request.get(0).entry.position() <= MAX_REQUEST_BYTES;
        return fits && gapBytes <= windowBytes / 256 ? gapBytes : -1;
    }

    private CompletableFuture<Void> read(List<Block> request) {
        Block first = request.get(0);
        long position = first.entry.position();
        ByteBuffer range = ByteBuffer.allocate(
                Math.toIntExact(request.get(request.size() - 1).entry.endPosition() - position));
        return source.pace
                .acquire(range.capacity())
                .thenCompose(nothing -> source.store.read(ObjectKeys.dataKey(first.objectId), position, range))
                .whenComplete((nothing, error) -> {
                    if (error != null) {
                        failed(first.objectId);
                        return;
                    }
                    for (Block block : request) {
                        block.bytes = range.slice((int) (block.entry.position() - position), block.entry.sizeBytes());
                    }
                });
    }
}
