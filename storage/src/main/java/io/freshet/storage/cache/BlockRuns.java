// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectIndex;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Selects the adjacent blocks that one ranged request reads. Has no state of its own. */
final class BlockRuns {
    /** Bounds the search for the next needed block. */
    private static final int MAX_GAP_BLOCKS = 16;

    private final IntSupplier maxLoadBytes;
    private final Claims claims;

    interface Claims {
        /** Registers the load of {@code block}; null if it cannot be part of the request for {@code first}. */
        @Nullable
        InFlightLoad claim(InFlightLoad first, ObjectIndex index, int block);
    }

    BlockRuns(IntSupplier maxLoadBytes, Claims claims) {
        this.maxLoadBytes = maxLoadBytes;
        this.claims = claims;
    }

    /**
     * The load of {@code block}, whose flight is {@code first}. It extends to {@code endBlock} and then, in both directions, over
     * the blocks that are needed soon. Up to a third of it may be gaps between them. It ends at the maximum size and at
     * any block that is cached or in flight.
     */
    BlockLoad around(
            ObjectIndex index, int block, int endBlock, InFlightLoad first, Predicate<BlockEntry> isNeededSoon) {
        Run run = new Run(index, block, first, maxLoadBytes.getAsInt());
        if (run.extend(1, endBlock - block - 1)) {
            run.extendWhileNeeded(1, isNeededSoon);
        }
        run.extendWhileNeeded(-1, isNeededSoon);
        return new BlockLoad(index, run.start, List.copyOf(run.flights));
    }

    /** A range of blocks that grows. A direction is 1 or -1. */
    private final class Run {
        private final ObjectIndex index;
        private final InFlightLoad first;
        private final long maxBytes;
        private final ArrayDeque<InFlightLoad> flights = new ArrayDeque<>();
        private int start;
        private long roomBytes;
        private long unneededBytes;

        Run(ObjectIndex index, int block, InFlightLoad first, long maxBytes) {
            this.index = index;
            this.first = first;
            this.maxBytes = maxBytes;
            start = block;
            flights.add(first);
            roomBytes = maxBytes - index.blocks().get(block).sizeBytes();
        }

        private int next(int direction) {
            return direction > 0 ? start + flights.size() : start - 1;
        }

        /** Returns whether all {@code count} blocks were added. */
        boolean extend(int direction, int count) {
            for (int i = 0; i < count; i++) {
                int block = next(direction);
                int sizeBytes = index.blocks().get(block).sizeBytes();
                InFlightLoad flight = sizeBytes > roomBytes ? null : claims.claim(first, index, block);
                if (flight == null) {
                    return false;
                }
                roomBytes -= sizeBytes;
                if (direction > 0) {
                    flights.addLast(flight);
                } else {
                    flights.addFirst(flight);
                    start--;
                }
            }
            return true;
        }

        void extendWhileNeeded(int direction, Predicate<BlockEntry> isNeededSoon) {
            int count;
            do {
                count = blocksThroughNextNeeded(direction, isNeededSoon);
            } while (count > 0 && extend(direction, count));
        }

        /** Returns 0 if no needed block is near enough. */
        private int blocksThroughNextNeeded(int direction, Predicate<BlockEntry> isNeededSoon) {
            long gapBytes = 0;
            for (int count = 1; count <= MAX_GAP_BLOCKS; count++) {
                int block = next(direction) + (count - 1) * direction;
                if (block < 0 || block >= index.blocks().size()) {
                    return 0;
                }
                BlockEntry entry = index.blocks().get(block);
                if (gapBytes + entry.sizeBytes() > roomBytes) {
                    return 0;
                }
                if (isNeededSoon.test(entry)) {
                    long loadBytes = maxBytes - roomBytes + gapBytes + entry.sizeBytes();
                    if ((unneededBytes + gapBytes) * 3 > loadBytes) {
                        return 0;
                    }
                    unneededBytes += gapBytes;
                    return count;
                }
                gapBytes += entry.sizeBytes();
            }
            return 0;
        }
    }
}
