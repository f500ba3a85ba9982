// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A cluster as the owner of WAL stores. Users can give two clusters the same ID, and broker epochs and stream IDs repeat in each, so the
 * cluster ID alone does not identify the owner of a slot.
 *
 * @param storeId the random ID of the cluster's object store
 * @param wals the WALs of all brokers in the local copy of the metadata. It must not block
 */
public record WalStoreOwner(String clusterId, UUID storeId, Supplier<List<WalState>> wals) {
    /** For a process that uses no WAL stores. */
    public static final WalStoreOwner NONE = new WalStoreOwner("", new UUID(0, 0), List::of);

    /** The content of the owner object in this cluster's WAL stores. */
    String name() {
        return name(clusterId, storeId);
    }

    public static String name(String clusterId, UUID storeId) {
        return clusterId + " " + storeId;
    }

    /** Whether a WAL of this cluster was placed under this mark, which is random and therefore proves ownership too. */
    boolean hasUsedMark(String mark) {
        return markedStores().anyMatch(store -> store.mark().equals(mark));
    }

    boolean hasUsedUri(String uri) {
        return markedStores().anyMatch(store -> store.uri().equals(uri));
    }

    /** Whether a WAL may have had a mark for this URI that it has withdrawn since. Only a changed placement can have lost one. */
    boolean mayHaveWithdrawn(String uri) {
        return wals.get().stream()
                .map(WalState::placement)
                .filter(placement -> placement.version() > 1)
                .flatMap(placement -> placement.stores().stream())
                .anyMatch(store -> store.uri().equals(uri));
    }

    private Stream<WalStore> markedStores() {
        return wals.get().stream()
                .flatMap(wal -> wal.placement().stores().stream())
                .filter(WalStore::isMarked);
    }
}
