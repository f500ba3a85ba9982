// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the slots of one WAL, page by page. */
public final class SlotListing {
    private static final int TRIES = 10;

    private final ObjectStore store;
    private final LaneRetries retries;
    private final Observer observer;

    /** Notified of the outcome of each request, on any thread. */
    interface Observer {
        /** @param error null if the store returned a page */
        void responded(@Nullable Throwable error);
    }

    public SlotListing(ObjectStore store, LaneRetries retries) {
        this(store, retries, error -> {});
    }

    public SlotListing(ObjectStore store, LaneRetries retries, Observer observer) {
        this.store = store;
        this.retries = retries;
        this.observer = observer;
    }

    /** Slots from {@code fromSlot} on with their sizes. Keys under the prefix that are not slots are skipped. */
    public CompletableFuture<NavigableMap<Long, Long>> list(int brokerId, long brokerEpoch, long fromSlot) {
        String prefix = ObjectKeys.walPrefix(brokerId, brokerEpoch);
        String startAfter = fromSlot == 0 ? "" : ObjectKeys.slotKey(brokerId, brokerEpoch, fromSlot - 1);
        return page(prefix, ScanPosition.after(startAfter), new TreeMap<>());
    }

    private CompletableFuture<NavigableMap<Long, Long>> page(
            String prefix, ScanPosition from, NavigableMap<Long, Long> found) {
        return retries.<ScanPage>repeat(
                        TRIES, () -> store.scan(prefix, from).whenComplete((page, error) -> observer.responded(error)))
                .thenCompose(page -> {
                    for (ObjectStat object : page.objects()) {
                        long slot = slotOf(prefix, object.key());
                        if (slot >= 0) {
                            found.put(slot, object.sizeBytes());
                        }
                    }
                    ScanPosition next = page.next();
                    return next == null ? CompletableFuture.completedFuture(found) : page(prefix, next, found);
                });
    }

    private static long slotOf(String prefix, String key) {
        if (key.length() != prefix.length() + 16) {
            return -1;
        }
        try {
            return Long.parseUnsignedLong(key, prefix.length(), key.length(), 16);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
