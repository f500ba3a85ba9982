// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.slot.WalNotes;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds the WALs that are not in the cluster's object store, and keeps one client for each of their stores. Used by one thread. */
final class PlacedWals implements AutoCloseable {
    /** A store costs a tool this much time at most if it stops responding. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final OpenStore main;
    private final WalStoreOptions options;
    private final Function<String, Duration> timeouts;
    private final Map<String, WalStoreClient> clients = new LinkedHashMap<>();
    private final Map<String, WalStoreClient> searched = new LinkedHashMap<>();

    PlacedWals(OpenStore main, WalStoreOptions options) {
        this(main, options, uri -> TIMEOUT);
    }

    /** @param timeouts the request timeout of the store with a given URI */
    PlacedWals(OpenStore main, WalStoreOptions options, Function<String, Duration> timeouts) {
        this.main = main;
        this.options = options;
        this.timeouts = timeouts;
    }

    /** A WAL, without a slot. */
    record Name(int brokerId, long epoch) {
        static Name of(ObjectKeys.Slot slot) {
            return new Name(slot.brokerId(), slot.brokerEpoch());
        }

        String placementKey() {
            return ObjectKeys.walPlacementKey(brokerId, epoch);
        }
    }

    PlacedWal of(Name name, WalPlacement placement) {
        List<WalPlace> places = placement.stores().stream()
                .map(store -> new WalPlace(store, client(store.uri())))
                .toList();
        return new PlacedWal(main, name.brokerId(), name.epoch(), placement.version(), places);
    }

    /** A WAL that a running node reports. */
    PlacedWal of(StorageResponses.Wal state) {
        return of(
                WalFsck.nameOf(state),
                state.stores().isEmpty() ? WalPlacement.MAIN : new WalPlacement(1, state.stores()));
    }

    private WalStoreClient client(String recordedUri) {
        return clients.computeIfAbsent(options.uriOf(recordedUri), uri -> new WalStoreClient(uri, timeouts.apply(uri)));
    }

    /**
     * Adds a store to the search of {@link #forEachStray} if its mark has that cluster ID, although no placement may list it. The owner
     * object is ignored, because a claim can have given the object store a new ID, and stray slots are only reported.
     */
    void search(String uri, String clusterId) {
        WalStoreClient client = client(uri);
        if (StoreMarks.hasClusterId(client.mark(), clusterId)) {
            searched.put(client.uri(), client);
        }
    }

    /** The placement in the cluster's object store. Fails with CORRUPT if that object is damaged. */
    Optional<WalPlacement> placement(Name name) {
        return main.await(WalNotes.readPlacement(main.writable(), name.brokerId(), name.epoch()));
    }

    /** The WALs of which the cluster's object store holds a note or a copy of a slot. The placement may be missing. */
    List<Name> names() {
        Set<Name> names = new HashSet<>();
        main.forEachPage(
                ObjectKeys.WAL_PREFIX,
                page -> page.forEach(object -> ObjectKeys.walOfNote(object.key())
                        .or(() -> ObjectKeys.slot(object.key()).filter(slot -> WalEpochs.isExpress(slot.brokerEpoch())))
                        .ifPresent(slot -> names.add(Name.of(slot)))));
        return names.stream()
                .sorted(Comparator.comparingInt(Name::brokerId).thenComparingLong(Name::epoch))
                .toList();
    }

    /**
     * Visits the valid slots that belong to none of {@code known}, in the stores of these WALs and among the express copies in the
     * cluster's object store. They are left over from a retired WAL, or the cluster's object store has lost their placement.
     */
    void forEachStray(ParallelReads reads, Collection<PlacedWal> known, Consumer<ObjectVerdict> visitor) {
        Set<Name> names = new HashSet<>();
        Map<String, WalStoreClient> stores = new LinkedHashMap<>(searched);
        for (PlacedWal wal : known) {
            names.add(new Name(wal.brokerId(), wal.epoch()));
            wal.counting().forEach(place -> stores.put(place.client().uri(), place.client()));
        }
        Predicate<ObjectKeys.Slot> isStray = slot -> !names.contains(Name.of(slot));
        Map<String, ObjectVerdict> strays = new TreeMap<>();
        stores.values()
                .forEach(client ->
                        client.request(store -> read(reads, store, isStray)).ifPresent(strays::putAll));
        strays.putAll(read(reads, main, isStray.and(slot -> WalEpochs.isExpress(slot.brokerEpoch()))));
        strays.values().forEach(visitor);
    }

    private static Map<String, ObjectVerdict> read(
            ParallelReads reads, OpenStore store, Predicate<ObjectKeys.Slot> isWanted) {
        Map<String, ObjectVerdict> valid = new HashMap<>();
        store.forEachPage(
                ObjectKeys.WAL_PREFIX,
                page -> reads.forEach(
                        page.stream()
                                .map(ObjectStat::key)
                                .filter(key ->
                                        ObjectKeys.slot(key).filter(isWanted).isPresent())
                                .toList(),
                        key -> ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, false),
                        verdict -> {
                            if (verdict.findings().isEmpty() && !verdict.isFence()) {
                                valid.put(verdict.key(), verdict);
                            }
                        }));
        return valid;
    }

    /**
     * A copy of a cluster's object store refers to the WAL stores of the original, which may be running.
     *
     * @param usesOtherUris whether replacing the URIs of the stores keeps the operation away from the original ones
     * @throws FreshetException INVALID if the object store is such a copy, and the operator has not confirmed the takeover
     */
    void requireOwnStores(Name name, WalPlacement placement, boolean usesOtherUris) {
        List<String> originals = placement.stores().stream()
                .filter(store -> !store.isReplica()) // a replica belongs to its quorum
                .map(WalStore::uri)
                .filter(uri -> !usesOtherUris || options.uriOf(uri).equals(uri))
                .toList();
        if (options.takesOver() || originals.isEmpty()) {
            return;
        }
        String home = main.await(WalNotes.readHome(main.writable(), name.brokerId(), name.epoch()))
                .orElse(main.describe());
        if (!home.equals(main.describe())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    main.describe() + " is a copy or another address of " + home
                            + ", whose " + placement.describe(name.brokerId(), name.epoch()) + " is stored in "
                            + String.join(", ", originals)
                            + ". Continuing would fence and delete slots in these stores. If no cluster runs on " + home
                            + " any more, " + (usesOtherUris ? "retry" : "run bin/freshet storage restore")
                            + " with --take-over-wal-stores. Otherwise copy the WAL stores too, and "
                            + (usesOtherUris ? "pass" : "use bin/freshet storage fsck --rebuild with")
                            + " --wal-store RECORDED_URI COPY_URI for each");
        }
    }

    @Override
    public void close() {
        clients.values().forEach(WalStoreClient::close);
    }
}
