// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.inspect.StoragePages;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.storage.inspect.Finding;
import io.freshet.storage.inspect.Finding.Kind;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Verifies an express WAL or an S3 WAL in a store of its own. Lost redundancy is a warning; whatever prevents a takeover is a
 * finding. A problem counts only if the WAL still needs the slot afterwards. Used by one thread.
 */
final class PlacedWalFsck {
    private final NodeStorage node;
    private final PlacedWals placed;
    private final ParallelReads reads;
    private final boolean deep;
    private final Findings findings;

    PlacedWalFsck(NodeStorage node, PlacedWals placed, ParallelReads reads, boolean deep, Findings findings) {
        this.node = node;
        this.placed = placed;
        this.reads = reads;
        this.deep = deep;
        this.findings = findings;
    }

    /** Returns the number of slots that were verified. */
    long check(StoragePages.Wal state) {
        if (isFreed(state)) {
            return 0;
        }
        PlacedWals.Name name = new PlacedWals.Name(state.brokerId(), state.brokerEpoch());
        PlacedWal wal = placed.of(name, new WalPlacement(1, state.stores()));
        OptionalLong fixedEnd = fixedEnd(state, wal);
        NavigableMap<Long, SlotCopies> slots = wal.readAll(reads, state.startSlot(), deep);
        long end = fixedEnd.orElse(Math.max(state.acknowledgedEndSlot(), SlotCopies.acknowledgedEnd(slots.values())));
        List<Long> unlisted = LongStream.range(state.startSlot(), end)
                .filter(slot -> !slots.containsKey(slot))
                .boxed()
                .toList();
        slots.putAll(wal.readAll(reads, unlisted, wal.counting(), deep));

        Optional<StoragePages.Wal> now = node.wals().stream()
                .filter(other -> other.brokerId() == state.brokerId()
                        && other.brokerEpoch() == state.brokerEpoch()
                        && !isFreed(other))
                .findFirst();
        if (now.isPresent()) {
            long start = Math.min(end, now.get().startSlot());
            Collection<SlotCopies> needed = slots.subMap(start, end).values();
            checkStores(wal, fixedEnd.isPresent());
            needed.forEach(slot -> checkSlot(wal, slot));
            checkRedundancy(wal, needed);
            if (fixedEnd.isEmpty()) {
                slots.tailMap(Math.max(end, now.get().startSlot())).values().stream()
                        .filter(slot -> !slot.hasData())
                        .forEach(slot -> slot.damages().forEach(findings::add));
            }
            if (end > 0) { // the owner writes the placement before its first slot
                checkPlacement(name);
            }
        }
        return slots.values().stream().filter(SlotCopies::hasData).count();
    }

    private static boolean isFreed(StoragePages.Wal wal) {
        return wal.sealedEndSlot() != WalState.NOT_SEALED && wal.startSlot() >= wal.sealedEndSlot();
    }

    /** The seal, or else the end in the cluster's object store. */
    private OptionalLong fixedEnd(StoragePages.Wal state, PlacedWal wal) {
        OptionalLong noted = OptionalLong.empty();
        try {
            noted = wal.notedEnd();
        } catch (FreshetException e) {
            findings.addCorrupt(ObjectKeys.walEndKey(wal.brokerId(), wal.epoch()), e);
        }
        return state.sealedEndSlot() == WalState.NOT_SEALED ? noted : OptionalLong.of(state.sealedEndSlot());
    }

    private void checkStores(PlacedWal wal, boolean hasEnd) {
        if (hasEnd || wal.hasEnoughStores()) {
            wal.problems().forEach(problem -> findings.warn(wal + ": " + problem));
        } else {
            findings.add(Finding.ofObject(
                    Kind.MISSING,
                    ObjectKeys.walPrefix(wal.brokerId(), wal.epoch()),
                    -1,
                    -1,
                    "the " + wal + " cannot be verified or taken over: " + wal.describeProblems()));
        }
    }

    private void checkSlot(PlacedWal wal, SlotCopies slot) {
        String key = wal.key(slot.number());
        if (slot.hasData()) {
            slot.damages()
                    .forEach(damage -> findings.warn(key + " has a valid and a damaged copy: " + damage.message()));
        } else if (!slot.damages().isEmpty()) {
            slot.damages().forEach(findings::add);
        } else if (slot.isFenced() && !wal.isExpress()) {
            findings.add(Finding.ofObject(
                    Kind.CONTRADICTION, key, -1, -1, "the slot is a fence, but the WAL continues after it"));
        } else {
            findings.add(Finding.ofObject(
                    Kind.MISSING,
                    key,
                    -1,
                    -1,
                    wal.hasUnreachableStore()
                            ? "the slot of the " + wal + " is in none of the stores that respond"
                            : "the slot of the " + wal + " is in none of its stores"));
        }
    }

    private void checkRedundancy(PlacedWal wal, Collection<SlotCopies> needed) {
        List<SlotCopies> single = needed.stream().filter(SlotCopies::isSingle).toList();
        if (wal.isExpress() && !single.isEmpty()) {
            findings.warn(wal + ": " + single.size()
                    + " slots have only one readable copy until their records are uploaded; the first is "
                    + wal.key(single.get(0).number()));
        }
    }

    private void checkPlacement(PlacedWals.Name name) {
        try {
            if (placed.placement(name).isEmpty()) {
                findings.add(Finding.ofObject(
                        Kind.MISSING,
                        name.placementKey(),
                        -1,
                        -1,
                        "the list of the WAL's stores does not exist, so a rebuild would not recover this WAL"));
            }
        } catch (FreshetException e) {
            findings.addCorrupt(name.placementKey(), e);
        }
    }
}
