// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The extents of one partition that the reader knows. There can be gaps between them. Guarded by the reader's lock. */
final class KnownExtents {
    private static final int EXTENT_BYTES = 320;
    private static final int TRANSACTION_BYTES = 112;

    private final TailCache cache;
    private final TreeMap<Long, Known> byStart = new TreeMap<>();

    /** An extent with the aborted transactions that match its records. */
    final class Known implements TailCache.Item {
        final long startOffset;
        final long endOffset;
        final Extent.Location location;
        /** The aborted transactions are complete for the records below this offset. */
        private long stableEndOffset;

        private Set<AbortedTransaction> aborted = Set.of();
        /** Whether its slot is being loaded, or a failure is about to be handled. */
        boolean isBusy;
        /** Whether read-ahead has requested it. */
        boolean isPrefetched;

        private Known(long startOffset, Extent extent) {
            this.startOffset = startOffset;
            this.endOffset = startOffset + extent.offsetCount();
            this.location = extent.location();
            this.stableEndOffset = startOffset;
        }

        long readableEndOffset(boolean isReadCommitted) {
            return isReadCommitted ? stableEndOffset : endOffset;
        }

        /** Adds the aborted transactions that overlap {@code [fromOffset, toOffset)}. */
        void collectAborted(long fromOffset, long toOffset, Set<AbortedTransaction> target) {
            aborted.stream()
                    .filter(next -> overlaps(next, fromOffset, toOffset))
                    .forEach(target::add);
        }

        @Override
        public long heapBytes() {
            return EXTENT_BYTES
                    + (long) TRANSACTION_BYTES * aborted.size()
                    + (location instanceof Extent.Inline inline
                            ? inline.batches().capacity()
                            : 0);
        }

        @Override
        public void evict() {
            byStart.remove(startOffset, this);
        }
    }

    KnownExtents(TailCache cache) {
        this.cache = cache;
    }

    static boolean overlaps(AbortedTransaction transaction, long fromOffset, long toOffset) {
        return transaction.lastOffset() >= fromOffset && transaction.firstOffset() < toOffset;
    }

    /** Replaces the extents that start within the new ones. */
    void add(long startOffset, List<Extent> extents) {
        long offset = startOffset;
        for (Extent extent : extents) {
            Known known = new Known(offset, extent);
            Collection<Known> replaced = byStart.subMap(offset, known.endOffset).values();
            replaced.forEach(cache::remove);
            replaced.clear();
            byStart.put(offset, known);
            cache.use(known);
            offset = known.endOffset;
        }
    }

    /** @param aborted all that overlap {@code [fromOffset, toOffset)}, taken under the same rewrite count as the extents */
    void stabilize(long fromOffset, long toOffset, List<AbortedTransaction> aborted) {
        if (toOffset <= fromOffset) {
            return;
        }
        long first = Objects.requireNonNullElse(byStart.floorKey(fromOffset), fromOffset);
        for (Known known : byStart.subMap(first, toOffset).values()) {
            long end = Math.min(known.endOffset, toOffset);
            if (known.stableEndOffset < fromOffset || known.stableEndOffset >= end) {
                continue;
            }
            for (AbortedTransaction transaction : aborted) {
                if (overlaps(transaction, known.stableEndOffset, end)) {
                    known.aborted = known.aborted.isEmpty() ? new LinkedHashSet<>() : known.aborted;
                    known.aborted.add(transaction);
                }
            }
            known.stableEndOffset = end;
            cache.use(known);
        }
    }

    /** The extent that can serve {@code offset} at this isolation level. */
    @Nullable
    Known at(long offset, boolean isReadCommitted) {
        Map.Entry<Long, Known> floor = byStart.floorEntry(offset);
        if (floor == null || offset >= floor.getValue().readableEndOffset(isReadCommitted)) {
            return null;
        }
        cache.use(floor.getValue());
        return floor.getValue();
    }

    /** The extents that start at or after {@code offset}, in order. */
    Collection<Known> from(long offset) {
        return byStart.tailMap(offset).values();
    }

    long nextStartOffset(long offset) {
        return Objects.requireNonNullElse(byStart.higherKey(offset), Long.MAX_VALUE);
    }

    boolean contains(Known known) {
        return known.equals(byStart.get(known.startOffset));
    }

    void removeIf(Predicate<Known> condition) {
        for (Known known : byStart.values().stream().filter(condition).toList()) {
            byStart.remove(known.startOffset);
            cache.remove(known);
        }
    }
}
