// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.BlockHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Loads ranges of blocks into arena memory within the in-flight budget, verifies them, and completes the in-flight load of each. A block
 * that fails verification is retried once in a separate request. The budget and the queue of loads that wait for budget or memory are
 * guarded by this object's lock, never held over I/O or callbacks.
 */
final class BlockLoader {
    private static final int MIN_ALIGNED_BYTES = 256 << 10;

    private final BlockCacheConfig config;
    private final BlockArena arena;
    private final CachedBlocks blocks;
    private final BlockSource source;
    private final Events events;
    private final ArrayDeque<BlockLoad> waiting = new ArrayDeque<>();
    private final AtomicInteger pumps = new AtomicInteger();
    private volatile int waitingCount;
    private long inFlightBytes;
    private long readAheadInFlightBytes;

    BlockLoader(BlockCacheConfig config, BlockArena arena, CachedBlocks blocks, BlockSource source, Events events) {
        this.config = config;
        this.arena = arena;
        this.blocks = blocks;
        this.source = source;
        this.events = events;
    }

    /** Whether read-ahead may request {@code bytes} more: a quarter of the in-flight budget is reserved for demand. */
    synchronized boolean hasReadAheadBudget(int bytes) {
        return waiting.isEmpty()
                && (inFlightBytes == 0 || inFlightBytes + bytes <= config.inFlightBytes() * 3 / 4)
                && readAheadInFlightBytes + bytes <= config.readAheadBytes();
    }

    /**
     * Starts the load. If no budget or memory is available, it is queued if it is on demand and room is about to become available, and
     * split otherwise. Returns false if a load that is not on demand was split.
     */
    boolean load(BlockLoad load, boolean isDemand) {
        Memory memory = memoryFor(load, isDemand);
        if (memory != null) {
            start(load, memory, isDemand);
            return true;
        }
        if (isDemand && expectsRoom(load)) {
            await(load);
        } else {
            split(load);
        }
        pump();
        return isDemand;
    }

    /** Whether the load waits for other requests or for a new slab. Both end without any reader releasing its blocks. */
    private boolean expectsRoom(BlockLoad load) {
        return !fitsInFlight(load.sizeBytes()) || arena.isGrowing();
    }

    private synchronized boolean fitsInFlight(int bytes) {
        return inFlightBytes == 0 || inFlightBytes + bytes <= config.inFlightBytes();
    }

    /** Queues the blocks that have waiters individually, and abandons the others. */
    private void split(BlockLoad load) {
        for (int i = 0; i < load.size(); i++) {
            if (!events.abandoned(load.flights().get(i))) {
                await(load.part(i, i + 1));
            }
        }
    }

    private synchronized void await(BlockLoad load) {
        waiting.add(load);
        waitingCount = waiting.size();
    }

    /** Starts waiting loads for which there is room now. */
    void pump() {
        if (waitingCount == 0 || pumps.getAndIncrement() != 0) {
            return;
        }
        int missed = 1;
        do {
            startWaiting();
            missed = pumps.addAndGet(-missed);
        } while (missed != 0);
    }

    private void startWaiting() {
        while (true) {
            BlockLoad next;
            synchronized (this) {
                next = waiting.peek();
            }
            if (next == null) {
                return;
            }
            Memory memory = memoryFor(next, true);
            if (memory == null) {
                if (next.size() == 1 || expectsRoom(next)) {
                    return;
                }
                if (dequeue(next)) {
                    split(next);
                }
            } else if (dequeue(next)) {
                start(next, memory, true);
            } else {
                memory.release();
                giveBack(memory.sizeBytes(), false);
            }
        }
    }

    /** Returns false if {@link #close} has already removed the load. */
    private synchronized boolean dequeue(BlockLoad first) {
        if (!first.equals(waiting.peek())) {
            return false;
        }
        waiting.poll();
        waitingCount = waiting.size();
        return true;
    }

    /** Budget and memory for the load, or null. */
    private @Nullable Memory memoryFor(BlockLoad load, boolean isDemand) {
        int bytes = load.sizeBytes();
        synchronized (this) {
            if (!fitsInFlight(bytes) || (!isDemand && !hasReadAheadBudget(bytes))) {
                return null;
            }
            inFlightBytes += bytes;
            readAheadInFlightBytes += isDemand ? 0 : bytes;
        }
        if (bytes > arena.maxExtentBytes()) {
            return new Memory(null, 0, ByteBuffer.allocate(bytes), this::pump);
        }
        int padding = padding(load);
        BlockArena.Extent extent = arena.tryAllocate(padding + bytes);
        // Contiguous space for several blocks is not worth emptying the cache; the first block alone will fit.
        int tries = isDemand && load.size() == 1 ? Integer.MAX_VALUE : 2;
        while (extent == null && !arena.isGrowing() && tries-- > 0 && blocks.evict(bytes, isDemand)) {
            extent = arena.tryAllocate(padding + bytes);
        }
        if (extent == null && isDemand && load.size() == 1 && isFragmented()) {
            return new Memory(null, 0, ByteBuffer.allocate(bytes), this::pump);
        }
        if (extent == null) {
            giveBack(bytes, !isDemand);
            return null;
        }
        return new Memory(extent, padding, extent.view().slice(padding, bytes), this::pump);
    }

    /** Unsent responses hold at most a quarter of the cache, but their blocks can leave no gap that is large enough. */
    private boolean isFragmented() {
        return !arena.isGrowing() && arena.usedBytes() <= config.capacityBytes() / 3;
    }

    /** A large load has the same offset in its first page as in the object, so that a file store can read it without a copy. */
    private int padding(BlockLoad load) {
        int padding = (int) (load.position() % BlockArena.PAGE_BYTES);
        return load.sizeBytes() >= MIN_ALIGNED_BYTES && (long) padding + load.sizeBytes() <= arena.maxExtentBytes()
                ? padding
                : 0;
    }

    /** A padded load is read in whole pages. Otherwise a file store needs a separate disk read for each of its ends. */
    private static BlockSource.Range storeRange(BlockLoad load, Memory memory) {
        BlockArena.Extent extent = memory.extent();
        if (extent == null || memory.padding() == 0) {
            return new BlockSource.Range(load.position(), memory.target());
        }
        long position = load.position() - memory.padding();
        ByteBuffer pages = extent.wholePages();
        long restBytes = load.index().footer().objectSizeBytes() - position;
        return new BlockSource.Range(position, pages.slice(0, (int) Math.min(pages.capacity(), restBytes)));
    }

    private synchronized void giveBack(int bytes, boolean isReadAhead) {
        inFlightBytes -= bytes;
        readAheadInFlightBytes -= isReadAhead ? bytes : 0;
    }

    private void start(BlockLoad load, Memory memory, boolean isDemand) {
        load.flights().forEach(InFlightLoad::start);
        source.read(load, memory.target(), storeRange(load, memory)).whenComplete((done, error) -> {
            if (error == null) {
                publish(load, memory);
            } else if (FreshetException.of(error).kind() == ErrorKind.CORRUPT) {
                retryAll(load, memory);
            } else {
                fail(load, FreshetException.of(error));
            }
            memory.release();
            giveBack(memory.sizeBytes(), !isDemand);
            pump();
        });
    }

    private void publish(BlockLoad load, Memory memory) {
        for (int i = 0; i < load.size(); i++) {
            int at = (int) (load.entry(i).position() - load.position());
            CachedBlock block = memory.block(at, load.entry(i).sizeBytes());
            try {
                publish(load, i, block, memory.isPooled());
            } catch (FreshetException damaged) {
                source.damaged(load.flights().get(i).key);
                retry(load, i, block, memory.isPooled());
                continue;
            }
            block.release();
        }
    }

    private void publish(BlockLoad load, int i, CachedBlock block, boolean isPooled) {
        BlockEntry entry = load.entry(i);
        InFlightLoad flight = load.flights().get(i);
        BlockHeader.verify(load.index().objectId(), load.firstBlock() + i, entry, block.view());
        if (isPooled) {
            blocks.stage(flight.key, block);
            source.loaded(flight.key, block);
            if (flight.hasWaiters()) {
                blocks.admit(flight.key, block);
            }
        }
        events.landed(flight, block);
    }

    private void retryAll(BlockLoad load, Memory memory) {
        for (int i = 0; i < load.size(); i++) {
            int at = (int) (load.entry(i).position() - load.position());
            retry(load, i, memory.block(at, load.entry(i).sizeBytes()), memory.isPooled());
        }
    }

    /** Reads a block again into its own memory, because the network may have truncated or corrupted the response. */
    private void retry(BlockLoad load, int i, CachedBlock ownedBlock, boolean isPooled) {
        BlockLoad single = load.part(i, i + 1);
        source.read(single, ownedBlock.view(), new BlockSource.Range(single.position(), ownedBlock.view()))
                .whenComplete((done, error) -> {
                    try {
                        if (error != null) {
                            throw describe(single, FreshetException.of(error));
                        }
                        publish(single, 0, ownedBlock, isPooled);
                    } catch (FreshetException failure) {
                        events.failed(single.flights().get(0), failure);
                    } finally {
                        ownedBlock.release();
                    }
                });
    }

    private static FreshetException describe(BlockLoad load, FreshetException failure) {
        BlockEntry entry = load.entry(0);
        return new FreshetException(
                failure.kind(),
                "Object " + load.index().objectId() + ": block " + load.firstBlock() + " at position "
                        + entry.position() + " (" + entry.sizeBytes() + " bytes, stream " + entry.streamId()
                        + ", offsets " + entry.baseOffset() + " to " + entry.endOffset() + ") cannot be read: "
                        + failure.getMessage(),
                failure);
    }

    private void fail(BlockLoad load, FreshetException failure) {
        load.flights().forEach(flight -> events.failed(flight, failure));
    }

    /** Fails the loads that wait for memory. */
    void close(FreshetException reason) {
        while (true) {
            BlockLoad next;
            synchronized (this) {
                next = waiting.poll();
                waitingCount = waiting.size();
            }
            if (next == null) {
                return;
            }
            fail(next, reason);
        }
    }

    /** What becomes of a load's flights; called without any lock held. */
    interface Events {
        void landed(InFlightLoad flight, CachedBlock block);

        void failed(InFlightLoad flight, FreshetException failure);

        /** Ends the load if it has no waiters; otherwise returns false. */
        boolean abandoned(InFlightLoad flight);
    }

    /** Where one request's bytes go. */
    private record Memory(BlockArena.@Nullable Extent extent, int padding, ByteBuffer whole, Runnable onReaderRelease) {
        boolean isPooled() {
            return extent != null;
        }

        int sizeBytes() {
            return whole.capacity();
        }

        ByteBuffer target() {
            return whole.duplicate();
        }

        CachedBlock block(int position, int lengthBytes) {
            return extent == null
                    ? new CachedBlock(whole.slice(position, lengthBytes), lengthBytes, () -> {}, onReaderRelease)
                    : extent.block(padding + position, lengthBytes, onReaderRelease);
        }

        void release() {
            if (extent != null) {
                extent.release();
            }
        }
    }
}
