// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Bounds the heap of a zone reader by evicting the least recently used extents and slots. Guarded by the reader's lock. */
final class TailCache {
    private static final int MAX_IDLE_MS = 60_000;

    private final long capacityBytes;
    private final LongSupplier nowMs;
    private final Map<Item, Use> items = new LinkedHashMap<>(16, 0.75f, true);
    private long usedBytes;

    /** Compared by identity. */
    interface Item {
        long heapBytes();

        void evict();
    }

    private record Use(long heapBytes, long atMs) {}

    TailCache(long capacityBytes, LongSupplier nowMs) {
        this.capacityBytes = capacityBytes;
        this.nowMs = nowMs;
    }

    /** Adds an item or marks it as used. It evicts nothing, so the caller may be iterating; call {@link #shrink} afterward. */
    void use(Item item) {
        Use now = new Use(item.heapBytes(), nowMs.getAsLong());
        Use before = items.put(item, now);
        usedBytes += now.heapBytes - (before == null ? 0 : before.heapBytes);
    }

    void remove(Item item) {
        Use use = items.remove(item);
        usedBytes -= use == null ? 0 : use.heapBytes;
    }

    /** Keeps the two most recent items, an extent and its slot, so that a read always makes progress. */
    void shrink() {
        evictWhile(use -> usedBytes > capacityBytes && items.size() > 2);
    }

    void expire() {
        long oldestMs = nowMs.getAsLong() - MAX_IDLE_MS;
        evictWhile(use -> use.atMs < oldestMs);
    }

    void clear() {
        evictWhile(use -> true);
    }

    private void evictWhile(Predicate<Use> condition) {
        while (!items.isEmpty()) {
            Map.Entry<Item, Use> oldest = items.entrySet().iterator().next();
            if (!condition.test(oldest.getValue())) {
                return;
            }
            Item item = oldest.getKey();
            remove(item);
            item.evict();
        }
    }
}
