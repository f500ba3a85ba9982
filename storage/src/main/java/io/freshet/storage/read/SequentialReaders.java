// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

import io.freshet.common.runtime.Clock;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.format.BlockEntry;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The positions at which reads have ended. A read that starts at such a position is sequential. Safe for use by many threads; state
 * is guarded by this object's lock.
 */
final class SequentialReaders {
    private static final int MAX_READERS = 20_000;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final LinkedHashMap<Position, Entry> byAge = new LinkedHashMap<>();
    private final TreeSet<Position> positions =
            new TreeSet<>(Comparator.comparingLong(Position::streamId).thenComparingLong(Position::offset));

    private int atEnd;

    private record Position(long streamId, long offset) {}

    /** @param sequence null before the first read */
    private record Entry(@Nullable Sequence sequence, boolean isAtEnd, long atNanos) {}

    /**
     * The state that one read hands to the next.
     *
     * @param position where the next batch begins in {@code block} of {@code objectId}
     * @param windowBytes how far to read ahead; 0 after the first read
     * @param aheadBytes how much of the window has been requested and not read yet
     */
    record Sequence(long objectId, int block, int position, long windowBytes, long aheadBytes, CatchUpGoal goal) {}

    SequentialReaders(Clock clock) {
        this.clock = clock;
    }

    /** The reader whose last read ended at {@code offset}; null if there is none. */
    synchronized @Nullable Sequence at(long streamId, long offset) {
        Entry entry = byAge.get(new Position(streamId, offset));
        return entry == null ? null : entry.sequence;
    }

    /** As {@link #at}, and adds a reader that has not read yet if there is none. It never displaces one that has. */
    synchronized @Nullable Sequence expect(long streamId, long offset) {
        Position at = new Position(streamId, offset);
        Entry entry = byAge.get(at);
        if (entry == null && byAge.size() < MAX_READERS) {
            byAge.put(at, new Entry(null, false, clock.nanoTime()));
            positions.add(at);
        }
        return entry == null ? null : entry.sequence;
    }

    /** The number of readers that have more to read. */
    synchronized int count() {
        return byAge.size() - atEnd;
    }

    /**
     * Records a read from {@code fromOffset} to {@code toOffset}, and forgets idle readers.
     *
     * @param isAtEnd whether no segment is known to follow
     */
    synchronized void moved(long streamId, long fromOffset, long toOffset, Sequence sequence, boolean isAtEnd) {
        long nowNanos = clock.nanoTime();
        Position to = new Position(streamId, toOffset);
        remove(new Position(streamId, fromOffset));
        remove(to);
        byAge.put(to, new Entry(sequence, isAtEnd, nowNanos));
        positions.add(to);
        atEnd += isAtEnd ? 1 : 0;
        while (true) {
            Map.Entry<Position, Entry> oldest = byAge.entrySet().iterator().next();
            if (nowNanos - oldest.getValue().atNanos <= IDLE_NANOS && byAge.size() <= MAX_READERS) {
                return;
            }
            remove(oldest.getKey());
        }
    }

    private void remove(Position position) {
        Entry entry = byAge.remove(position);
        if (entry != null) {
            positions.remove(position);
            atEnd -= entry.isAtEnd ? 1 : 0;
        }
    }

    /** Whether a reader will pass the end of {@code block} within {@code bytes}, if its records are as large as those of the block. */
    synchronized boolean reachesWithin(BlockEntry block, long bytes) {
        Position nearest = positions.lower(new Position(block.streamId(), block.endOffset()));
        if (nearest == null || nearest.streamId != block.streamId()) {
            return false;
        }
        double blocks = (double) (block.endOffset() - nearest.offset) / (block.endOffset() - block.baseOffset());
        return Math.max(1, blocks) * BlockCache.weightBytes(block) <= bytes;
    }
}
