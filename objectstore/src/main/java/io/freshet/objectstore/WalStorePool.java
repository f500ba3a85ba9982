// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The WAL stores of one process: those in its configuration, and those in which other processes have placed WALs. Each is opened once,
 * with its own connections and this process's credentials. Thread-safe; never blocks.
 */
public final class WalStorePool implements AutoCloseable {
    private final List<String> configured;
    private final Function<String, FencingStore> opener;
    private final Map<String, FencingStore> opened = new HashMap<>();
    private final Map<String, String> resolved = new HashMap<>();
    private boolean isClosed;

    /**
     * Begins to open the {@code configured} stores in the background. The caller closes the pool before the scheduler.
     *
     * @param configured the URIs by which this process reaches WAL stores; may be empty
     * @throws FreshetException INVALID if a URI is malformed
     */
    public WalStorePool(
            List<String> configured,
            int nodeId,
            MeterRegistry meters,
            Clock clock,
            Scheduler scheduler,
            Randomness randomness) {
        configured.forEach(ObjectStores::address);
        this.configured = configured.stream().distinct().toList();
        this.opener = uri -> FencingStore.over(
                ObjectStores.openForWal(uri, meters, clock, scheduler, randomness), nodeId, scheduler, meters);
        this.configured.forEach(uri -> opened.put(uri, opener.apply(uri)));
    }

    /**
     * The store that {@code uri} names, which the caller must not close.
     *
     * @throws FreshetException INVALID if the URI is malformed, UNAVAILABLE if the pool is closed
     */
    public synchronized FencingStore open(String uri) {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The WAL stores of this process are closed");
        }
        return opened.computeIfAbsent(resolve(uri), opener);
    }

    /**
     * The URI by which this process reaches the store that another one calls {@code uri}. Endpoints may differ between processes, so a
     * configured store is also recognized by its bucket and prefix if no other has the same. The store's mark reveals a wrong match.
     */
    public synchronized String resolve(String uri) {
        return configured.contains(uri) ? uri : resolved.computeIfAbsent(uri, other -> match(configured, other));
    }

    static String match(List<String> configured, String uri) {
        StoreAddress wanted = ObjectStores.address(uri);
        List<String> alike = configured.stream()
                .filter(own -> ObjectStores.address(own).location().equals(wanted.location()))
                .toList();
        boolean isUnique = alike.stream()
                        .map(own -> ObjectStores.address(own).name())
                        .distinct()
                        .count()
                == 1;
        return alike.stream()
                .filter(own -> isUnique || ObjectStores.address(own).name().equals(wanted.name()))
                .findFirst()
                .orElse(uri);
    }

    @Override
    public void close() {
        List<ObjectStore> stores;
        synchronized (this) {
            isClosed = true;
            stores = List.copyOf(opened.values());
            opened.clear();
        }
        stores.forEach(ObjectStore::close);
    }
}
