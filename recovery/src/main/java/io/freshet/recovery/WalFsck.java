// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.storage.inspect.Finding;
import io.freshet.storage.inspect.Finding.Kind;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Verifies the S3, express and replicated WALs that the quorum knows. Lost redundancy is a warning; whatever prevents a takeover is a
 * finding. A problem counts only if the WAL still needs the slot afterwards. Used by one thread.
 */
final class WalFsck {
    private static final long NO_END = -1;

    private final RecoveryListener listener;
    private final NodeStorage node;
    private final PlacedWals placed;
    private final ParallelReads reads;
    private final boolean deep;
    private final Findings findings;

    WalFsck(
            RecoveryListener listener,
            NodeStorage node,
            PlacedWals placed,
            ParallelReads reads,
            boolean deep,
            Findings findings) {
        this.listener = listener;
        this.node = node;
        this.placed = placed;
        this.reads = reads;
        this.deep = deep;
        this.findings = findings;
    }

    /** Returns the number of slots that were verified. */
    long check(StorageResponses.Wal state) {
        if (state.stores().isEmpty()) {
            return checkInMainStore(state);
        }
        if (isFreed(state)) {
            return 0;
        }
        PlacedWal wal = placed.of(state);
        return wal.isReplicated() ? checkInReplicas(state, wal) : checkInWalStores(state, wal);
    }

    /**
     * While the replicas are read, the owner writes, trims and moves the WAL. A slot that was acknowledged by the end of one pass has its
     * copies throughout the next, unless it is trimmed. So only a second pass can show that a copy is missing.
     */
    private long checkInReplicas(StorageResponses.Wal state, PlacedWal wal) {
        ReplicaCopies first = ReplicaCopies.read(node, state, wal, reads, deep);
        long end = first.extent().requiredEndSlot();
        boolean isRedundant = first.with(0, state.startSlot(), end).isEmpty()
                && first.with(1, state.startSlot(), end).isEmpty();
        Optional<ReplicaCopies> last = isRedundant
                ? Optional.of(first)
                : refreshed(state).map(now -> ReplicaCopies.read(node, now, wal, reads, deep));
        last.ifPresent(copies -> refreshed(state)
                .filter(now -> !isFreed(now))
                .ifPresent(now -> report(wal, copies, now, isSealed(now) ? Math.min(end, now.sealedEndSlot()) : end)));
        return first.counts().size();
    }

    private void report(PlacedWal wal, ReplicaCopies copies, StorageResponses.Wal now, long end) {
        long start = now.startSlot();
        List<String> problems = copies.problems();
        if (problems.size() > 1 && !isSealed(now) && wal.wasWritable()) {
            findings.add(
                    Kind.MISSING, wal.key(start), "the " + wal + " cannot be verified: " + String.join("; ", problems));
        } else {
            problems.forEach(problem -> findings.warn(wal + ": " + problem));
        }
        copies.with(0, start, end)
                .forEach(slot -> findings.add(
                        Kind.MISSING,
                        wal.key(slot),
                        "the slot of the " + wal + " has no valid copy on the nodes that respond"));
        warnOfSingleCopies(wal, copies.with(1, start, end));
    }

    /** The seal, or else the owner and the later slots, determine which slots must exist. The others are verified if they do. */
    private long checkInMainStore(StorageResponses.Wal state) {
        PlacedWal wal = placed.of(nameOf(state), WalPlacement.MAIN);
        NavigableSet<Long> slots = new TreeSet<>(wal.list(state.startSlot()));
        long end = isSealed(state) ? state.sealedEndSlot() : requiredEnd(state, wal, slots);
        if (!isSealed(state) && state.acknowledgedEndSlot() == NO_END) {
            listener.progress("fsck: broker " + state.brokerId() + " epoch " + state.brokerEpoch()
                    + " is writing a WAL whose end is unknown to this node: verifying its " + slots.size()
                    + " existing slots; run fsck against that broker to detect missing slots at its end");
        }
        LongStream.range(state.startSlot(), end).forEach(slots::add);
        reads.forEach(List.copyOf(slots), slot -> verify(wal, slot), verdict -> checkObject(state, verdict, end));
        return slots.size();
    }

    private long requiredEnd(StorageResponses.Wal state, PlacedWal wal, NavigableSet<Long> listed) {
        if (listed.isEmpty() || listed.last() < state.startSlot() + listed.size()) {
            return state.acknowledgedEndSlot(); // consecutive slots need not be read twice
        }
        return wal.extent(state.startSlot(), OptionalLong.empty(), wal.readAll(reads, listed, List.of(), false))
                .requiring(state.acknowledgedEndSlot())
                .requiredEndSlot();
    }

    private ObjectVerdict verify(PlacedWal wal, long slot) {
        try {
            return ObjectVerdict.of(wal.main(), wal.key(slot), ObjectVerdict.ANY_SIZE, deep);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING) {
                throw e;
            }
            // The slot was deleted while it was read, so the retry reports it as missing.
            return ObjectVerdict.of(wal.main(), wal.key(slot), ObjectVerdict.ANY_SIZE, deep);
        }
    }

    private void checkObject(StorageResponses.Wal state, ObjectVerdict verdict, long end) {
        long slot = ObjectKeys.slot(verdict.key()).orElseThrow().number();
        for (Finding finding : verdict.findings()) {
            if ((slot < end || finding.kind() != Kind.MISSING) && isStillNeeded(state, slot)) {
                findings.add(finding);
            }
        }
        if (slot < end && verdict.findings().isEmpty() && verdict.isFence() && isStillNeeded(state, slot)) {
            findings.add(
                    Kind.CONTRADICTION, verdict.key(), "the slot is a fence, but the WAL continues to slot " + end);
        }
    }

    private long checkInWalStores(StorageResponses.Wal state, PlacedWal wal) {
        OptionalLong notedEnd = wal.notedEnd(findings);
        OptionalLong recordedEnd = isSealed(state) ? OptionalLong.of(state.sealedEndSlot()) : notedEnd;
        NavigableMap<Long, SlotCopies> slots = wal.readAll(reads, state.startSlot(), deep);
        long end = wal.extent(state.startSlot(), recordedEnd, slots)
                .requiring(state.acknowledgedEndSlot())
                .requiredEndSlot();
        List<Long> unlisted = LongStream.range(state.startSlot(), end)
                .filter(slot -> !slots.containsKey(slot))
                .boxed()
                .toList();
        slots.putAll(wal.readAll(reads, unlisted, wal.counting(), deep));

        Optional<StorageResponses.Wal> now = refreshed(state).filter(other -> !isFreed(other));
        if (now.isPresent()) {
            long start = Math.min(end, now.get().startSlot());
            Collection<SlotCopies> needed = slots.subMap(start, end).values();
            wal.reportStores(
                    findings,
                    recordedEnd.isPresent(),
                    "the " + wal + " cannot be verified or taken over: " + wal.describeProblems());
            needed.forEach(slot -> checkSlot(wal, slot));
            warnOfSingleCopies(
                    wal,
                    needed.stream()
                            .filter(SlotCopies::isSingle)
                            .map(SlotCopies::number)
                            .toList());
            if (recordedEnd.isEmpty()) {
                slots.tailMap(Math.max(end, now.get().startSlot())).values().stream()
                        .filter(slot -> !slot.hasData())
                        .forEach(slot -> slot.damages().forEach(findings::add));
            }
            if (end > 0) { // the owner writes the placement before its first slot
                checkPlacement(nameOf(state));
            }
        }
        return slots.values().stream().filter(SlotCopies::hasData).count();
    }

    private Optional<StorageResponses.Wal> refreshed(StorageResponses.Wal state) {
        return node.wals().stream()
                .filter(other -> nameOf(other).equals(nameOf(state)))
                .findFirst();
    }

    private boolean isStillNeeded(StorageResponses.Wal state, long slot) {
        return refreshed(state).filter(now -> slot >= now.startSlot()).isPresent();
    }

    static PlacedWals.Name nameOf(StorageResponses.Wal wal) {
        return new PlacedWals.Name(wal.brokerId(), wal.brokerEpoch());
    }

    static boolean isSealed(StorageResponses.Wal wal) {
        return wal.sealedEndSlot() != WalState.NOT_SEALED;
    }

    static boolean isFreed(StorageResponses.Wal wal) {
        return isSealed(wal) && wal.startSlot() >= wal.sealedEndSlot();
    }

    private void checkSlot(PlacedWal wal, SlotCopies slot) {
        String key = wal.key(slot.number());
        if (slot.hasData()) {
            slot.damages()
                    .forEach(damage -> findings.warn(key + " has a valid and a damaged copy: " + damage.message()));
        } else if (!slot.damages().isEmpty()) {
            slot.damages().forEach(findings::add);
        } else if (slot.isFenced() && !wal.isExpress()) {
            findings.add(Kind.CONTRADICTION, key, "the slot is a fence, but the WAL continues after it");
        } else {
            findings.add(
                    Kind.MISSING,
                    key,
                    wal.hasUnreachableStore()
                            ? "the slot of the " + wal + " is in none of the stores that respond"
                            : "the slot of the " + wal + " is in none of its stores");
        }
    }

    private void warnOfSingleCopies(PlacedWal wal, List<Long> single) {
        if (wal.isExpress() && !single.isEmpty()) {
            findings.warn(wal + ": " + single.size()
                    + " slots have only one readable copy until their records are uploaded; the first is "
                    + wal.key(single.get(0)));
        }
    }

    private void checkPlacement(PlacedWals.Name name) {
        try {
            if (placed.placement(name).isEmpty()) {
                findings.add(
                        Kind.MISSING,
                        name.placementKey(),
                        "the list of the WAL's stores does not exist, so a rebuild would not recover this WAL");
            }
        } catch (FreshetException e) {
            findings.addCorrupt(name.placementKey(), e);
        }
    }
}
