// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.slot.WalNotes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds objects under {@code wal/} for display. */
public final class WalObjects {
    private WalObjects() {}

    /** The meaning of a placement, an end or a store's mark or owner, as lines; empty if {@code key} is none of these, or does not exist. */
    public static Optional<List<String>> describe(OpenStore store, String key) {
        if (key.equals(ObjectKeys.WAL_STORE_MARK)) {
            return store.await(StoreMarks.read(store.writable())).map(mark -> List.of("Mark of a WAL store: " + mark));
        }
        if (key.equals(ObjectKeys.WAL_STORE_OWNER)) {
            return store.await(StoreMarks.readOwner(store.writable()))
                    .map(owner -> List.of("Owner of a WAL store (cluster ID and object store ID): " + owner));
        }
        return ObjectKeys.walOfNote(key)
                .map(PlacedWals.Name::of)
                .flatMap(wal ->
                        key.equals(wal.placementKey()) ? describePlacement(store, wal) : describeEnd(store, wal));
    }

    private static Optional<List<String>> describePlacement(OpenStore store, PlacedWals.Name wal) {
        return store.await(WalNotes.readPlacement(store.writable(), wal.brokerId(), wal.epoch()))
                .map(placement -> Stream.concat(
                                Stream.of("Stores of the " + placement.describe(wal.brokerId(), wal.epoch())
                                        + ", version " + placement.version() + ":"),
                                placement.stores().stream()
                                        .map(own -> "  " + own.uri()
                                                + (own.isMarked() ? ", mark " + own.mark() : ", not used")))
                        .toList());
    }

    private static Optional<List<String>> describeEnd(OpenStore store, PlacedWals.Name wal) {
        return store.await(WalNotes.readEnd(store.writable(), wal.brokerId(), wal.epoch())).stream()
                .mapToObj(end ->
                        List.of("The " + WalEpochs.describe(wal.brokerId(), wal.epoch()) + " ends before slot " + end))
                .findFirst();
    }

    /** The URIs of the stores that can hold the slot {@code key} besides {@code store}; empty for any other key. */
    public static List<String> otherStores(OpenStore store, String key) {
        return ObjectKeys.slot(key)
                .flatMap(slot ->
                        store.await(WalNotes.readPlacement(store.writable(), slot.brokerId(), slot.brokerEpoch())))
                .map(placement -> placement.stores().stream().map(WalStore::uri).toList())
                .orElse(List.of());
    }
}
