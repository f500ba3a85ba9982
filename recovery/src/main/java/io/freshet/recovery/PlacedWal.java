// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.server.admission.OwnerObject;
import io.freshet.storage.format.SlotObjects;
import io.freshet.storage.inspect.Finding;
import io.freshet.storage.inspect.Finding.Kind;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalNotes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A WAL and its stores. Its slots are the union of the stores that count. The cluster's object store is the only store of a WAL without
 * {@code places}, and holds copies for an express WAL. The methods block; only {@link #read} may be called by several threads.
 */
record PlacedWal(OpenStore main, int brokerId, long epoch, int version, List<WalPlace> places) {
    boolean isExpress() {
        return WalEpochs.isExpress(epoch);
    }

    /** Tools cannot reach its stores: see {@link ReplicaCopies}. */
    boolean isReplicated() {
        return placement().isReplicated();
    }

    private boolean usesMainStore() {
        return places.isEmpty() || isExpress();
    }

    String key(long slot) {
        return ObjectKeys.slotKey(brokerId, epoch, slot);
    }

    /** The cluster that marked the stores; empty if the owner reached none. */
    String clusterId() {
        return places.stream()
                .map(WalPlace::recorded)
                .filter(WalStore::isMarked)
                .map(store -> store.mark().substring(0, Math.max(0, store.mark().lastIndexOf(':'))))
                .findFirst()
                .orElse("");
    }

    /** The placement with the URIs that the tool uses. */
    WalPlacement placement() {
        return new WalPlacement(
                version,
                places.stream()
                        .map(place -> new WalStore(
                                place.client().uri(), place.recorded().mark()))
                        .toList());
    }

    /**
     * Also counts the withdrawn stores that hold slots of this WAL. A delayed put of a withdrawal can overwrite the placement that admitted
     * them again, and without the quorum nothing else shows that.
     */
    PlacedWal withWithdrawnStores() {
        if (wasWritable()) {
            return this;
        }
        String clusterId = OwnerObject.read(main.writable()).clusterId().orElseGet(this::clusterId);
        List<WalPlace> all = new ArrayList<>();
        for (WalPlace place : places) {
            WalStoreClient client = place.client();
            boolean holdsSlots = !place.recorded().isMarked()
                    && !client.isForeign(clusterId, main)
                    && !client.request(store -> listIn(store, 0))
                            .orElse(List.of())
                            .isEmpty();
            all.add(holdsSlots ? new WalPlace(new WalStore(place.recorded().uri(), client.mark()), client) : place);
        }
        return new PlacedWal(main, brokerId, epoch, version, all);
    }

    List<WalPlace> counting() {
        return places.stream().filter(WalPlace::counts).toList();
    }

    /** Whether the owner had enough stores to acknowledge a slot. */
    boolean wasWritable() {
        return placement().isWritable();
    }

    /** Whether so many stores count that every acknowledged slot must be in one of them. */
    boolean hasEnoughStores() {
        return places.isEmpty() || !wasWritable() || counting().size() >= requiredStores();
    }

    private int requiredStores() {
        return isExpress() ? WalPlacement.EXPRESS_QUORUM : 1;
    }

    boolean hasUnreachableStore() {
        return places.stream().anyMatch(WalPlace::isUnreachable);
    }

    /** Why stores do not count, one clause each. */
    List<String> problems() {
        return places.stream().flatMap(place -> place.problem().stream()).toList();
    }

    String describeProblems() {
        return String.join("; ", problems());
    }

    /** Stores that do not count are warnings, unless they can hide slots: then {@code message} is a finding. */
    void reportStores(Findings findings, boolean isEndKnown, String message) {
        if (isEndKnown || hasEnoughStores()) {
            problems().forEach(problem -> findings.warn(this + ": " + problem));
        } else {
            findings.add(Kind.MISSING, ObjectKeys.walPrefix(brokerId, epoch), message);
        }
    }

    /** The end in the cluster's object store. Fails with CORRUPT if that object is damaged. */
    OptionalLong notedEnd() {
        return places.isEmpty() && !isExpress()
                ? OptionalLong.empty()
                : main.await(WalNotes.readEnd(main.writable(), brokerId, epoch));
    }

    /** Reports a damaged end as a finding, and treats it as absent. */
    OptionalLong notedEnd(Findings findings) {
        try {
            return notedEnd();
        } catch (FreshetException e) {
            findings.addCorrupt(ObjectKeys.walEndKey(brokerId, epoch), e);
            return OptionalLong.empty();
        }
    }

    /** The slots from {@code fromSlot} on that have an object, data or fence, in a place that counts. */
    NavigableSet<Long> list(long fromSlot) {
        return list(fromSlot, counting());
    }

    NavigableSet<Long> list(long fromSlot, List<WalPlace> stores) {
        NavigableSet<Long> slots = new TreeSet<>();
        stores.forEach(place ->
                place.client().request(store -> listIn(store, fromSlot)).ifPresent(slots::addAll));
        if (usesMainStore()) {
            slots.addAll(listIn(main, fromSlot));
        }
        return slots.tailSet(fromSlot, true);
    }

    private List<Long> listIn(OpenStore store, long fromSlot) {
        List<Long> slots = new ArrayList<>();
        store.forEachPage(
                ObjectKeys.walPrefix(brokerId, epoch),
                fromSlot == 0 ? "" : key(fromSlot - 1),
                page -> page.forEach(
                        object -> ObjectKeys.slot(object.key()).ifPresent(slot -> slots.add(slot.number()))));
        return slots;
    }

    /** Reads the slots from {@code fromSlot} on that the places that count hold. */
    NavigableMap<Long, SlotCopies> readAll(ParallelReads reads, long fromSlot, boolean deep) {
        return readAll(reads, list(fromSlot), counting(), deep);
    }

    NavigableMap<Long, SlotCopies> readAll(
            ParallelReads reads, Collection<Long> slots, List<WalPlace> stores, boolean deep) {
        NavigableMap<Long, SlotCopies> found = new TreeMap<>();
        reads.forEach(
                List.copyOf(slots), slot -> read(slot, stores, deep), copies -> found.put(copies.number(), copies));
        return found;
    }

    /** Where the WAL with these slots ends. The first fence ends an S3 WAL, so the slots after it are no evidence of a gap. */
    WalExtent extent(long startSlot, OptionalLong recordedEnd, NavigableMap<Long, SlotCopies> slots) {
        WalExtent extent = WalExtent.find(
                startSlot,
                recordedEnd,
                slot -> slots.containsKey(slot) && slots.get(slot).hasData());
        for (SlotCopies slot : slots.values()) {
            extent = extent.withLaterSlot(
                    new SlotKey(brokerId, epoch, slot.number()),
                    slot.isFenced(),
                    SlotObjects.acknowledgedSlots(slot.trailers()));
            if (slot.isFenced() && !isExpress()) {
                break;
            }
        }
        return extent;
    }

    /** Like {@link #extent}, but first reads a gap into {@code slots}: a listing can miss a slot of a running owner and show later ones. */
    WalExtent confirmedExtent(long startSlot, OptionalLong recordedEnd, NavigableMap<Long, SlotCopies> slots) {
        WalExtent extent = extent(startSlot, recordedEnd, slots);
        while (extent.hasGap() && !slots.containsKey(extent.endSlot())) {
            slots.put(extent.endSlot(), read(extent.endSlot(), counting(), false));
            extent = extent(startSlot, recordedEnd, slots);
        }
        return extent;
    }

    /** Looks in every place, because a listing misses what was written after it. */
    SlotCopies read(long slot, List<WalPlace> stores, boolean deep) {
        List<SlotCopies.Copy> inStores = stores.stream()
                .flatMap(place -> place.client().request(store -> copyIn(store, slot, deep)).stream())
                .toList();
        List<SlotCopies.Copy> inMain = usesMainStore() ? copyInMain(slot, deep) : List.of();
        List<SlotCopies.Copy> all =
                Stream.concat(inMain.stream(), inStores.stream()).toList();
        return new SlotCopies(
                slot,
                all.stream().filter(PlacedWal::isData).findFirst().orElse(null),
                (int) inStores.stream().filter(PlacedWal::isData).count(),
                inMain.stream().anyMatch(PlacedWal::isData),
                all.stream()
                        .anyMatch(copy -> copy.verdict().findings().isEmpty()
                                && copy.verdict().isFence()),
                all.stream().flatMap(PlacedWal::damages).toList());
    }

    private List<SlotCopies.Copy> copyInMain(long slot, boolean deep) {
        try {
            return List.of(copyIn(main, slot, deep));
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING) {
                throw e;
            }
            return List.of(); // deleted while it was read
        }
    }

    private SlotCopies.Copy copyIn(OpenStore store, long slot, boolean deep) {
        return new SlotCopies.Copy(store, ObjectVerdict.of(store, key(slot), ObjectVerdict.ANY_SIZE, deep));
    }

    private static boolean isData(SlotCopies.Copy copy) {
        return copy.verdict().findings().isEmpty() && !copy.verdict().isFence();
    }

    private static Stream<Finding> damages(SlotCopies.Copy copy) {
        return copy.verdict().findings().stream()
                .filter(finding -> finding.kind() == Kind.DAMAGED)
                .map(finding -> Finding.ofObject(
                        Kind.DAMAGED,
                        finding.key(),
                        -1,
                        finding.position(),
                        "the copy in " + copy.store().describe() + ": " + finding.message()));
    }

    @Override
    public String toString() {
        return places.isEmpty()
                ? WalEpochs.describe(brokerId, epoch)
                : placement().describe(brokerId, epoch);
    }
}
