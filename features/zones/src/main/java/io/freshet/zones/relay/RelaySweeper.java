// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the objects that relays left behind. It may rely on wall clocks, because deleting an object too early only fails requests.
 * Thread-safe.
 */
public final class RelaySweeper {
    static final long MIN_AGE_MS = TimeUnit.MINUTES.toMillis(10);

    private final ObjectStore store;
    private final Clock clock;

    public RelaySweeper(ObjectStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    public CompletableFuture<Void> sweep() {
        return sweepFrom(ScanPosition.after(""));
    }

    private CompletableFuture<Void> sweepFrom(ScanPosition position) {
        return store.scan(ObjectKeys.RELAY_PREFIX, position).thenCompose(page -> {
            ScanPosition next = page.next();
            List<String> old = page.objects().stream()
                    .filter(object -> clock.wallMs() - object.modifiedAtMs() > MIN_AGE_MS)
                    .map(ObjectStore.ObjectStat::key)
                    .filter(ObjectKeys::isRelayKey)
                    .toList();
            CompletableFuture<?> deleted = old.isEmpty() ? CompletableFuture.completedFuture(null) : store.delete(old);
            return deleted.thenCompose(
                    outcome -> next != null ? sweepFrom(next) : CompletableFuture.completedFuture(null));
        });
    }
}
