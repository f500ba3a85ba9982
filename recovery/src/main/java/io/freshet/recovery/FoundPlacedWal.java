// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalState;
import io.freshet.storage.inspect.Finding.Kind;
import io.freshet.wal.slot.WalExtent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The slots of an express WAL, or of an S3 WAL in a store of its own, whose start and end were lost with the quorum. The result is
 * always sealed, so that the rebuilt cluster needs no fence and no second store. Used by one thread.
 */
final class FoundPlacedWal {
    private final PlacedWal wal;
    private final Findings findings;
    private final OptionalLong notedEnd;
    private final NavigableMap<Long, SlotCopies> slots;

    FoundPlacedWal(PlacedWal wal, ParallelReads reads, Findings findings) {
        this.wal = wal;
        this.findings = findings;
        this.notedEnd = wal.notedEnd(findings);
        this.slots = wal.readAll(reads, wal.list(0).headSet(notedEnd.orElse(Long.MAX_VALUE)), wal.counting(), true);
    }

    PlacedWal wal() {
        return wal;
    }

    Collection<SlotCopies> slots() {
        return slots.values();
    }

    /**
     * Decides which slots count, and reports what may be lost besides {@link FoundWal.Usable#lost}.
     *
     * @param committedEnds for each stream with objects, the end of their records
     */
    FoundWal.Usable usable(Map<Long, Long> committedEnds) {
        reportStores();
        slots.values().stream()
                .filter(slot -> !slot.hasData())
                .forEach(slot -> slot.damages().forEach(findings::add));
        FoundWal.Usable part = wal.isExpress() ? ofExpress(committedEnds) : ofSingleStore(committedEnds);
        WalState found = part.wal();
        return new FoundWal.Usable(
                new WalState(wal.brokerId(), wal.epoch(), found.startSlot(), found.sealedEndSlot(), wal.placement()),
                part.streamEnds(),
                part.segments(),
                part.lost(),
                part.firstMissing());
    }

    /** With too few stores, a missing slot may be trimmed or unreadable. Only an end with all slots before it rules that out. */
    private void reportStores() {
        boolean isComplete = notedEnd.isPresent()
                && slots.values().stream().filter(SlotCopies::hasData).count() == notedEnd.getAsLong();
        wal.reportStores(
                findings,
                isComplete,
                "the " + wal + " may hold acknowledged records that cannot be read: " + wal.describeProblems()
                        + (wal.isReplicated()
                                ? ". A rebuild discards any that were not uploaded, whereas bin/freshet storage restore keeps them"
                                : ". Restore access, or pass a store's new address with --wal-store"));
    }

    /** Has no slots yet, except a fence at the noted end, if there is one. The fence reveals the loss of the slots just before it. */
    private FoundWal withEndFence() {
        FoundWal found = new FoundWal(wal.brokerId(), wal.epoch(), true);
        notedEnd.ifPresent(end -> found.add(end, new FoundWal.Slot(true, true, List.of())));
        return found;
    }

    private FoundWal.Usable ofSingleStore(Map<Long, Long> committedEnds) {
        FoundWal found = withEndFence();
        slots.forEach((number, slot) -> found.add(
                number, new FoundWal.Slot(slot.hasData() || slot.isFenced(), slot.isFenced(), slot.segments())));
        return found.usable(committedEnds);
    }

    /** Fences are ignored: without a noted end, the first slot without data is the end. */
    private FoundWal.Usable ofExpress(Map<Long, Long> committedEnds) {
        long requiredEnd = wal.extent(0, notedEnd, slots).requiredEndSlot();
        FoundWal found = withEndFence();
        for (List<SlotCopies> run : runs()) {
            long runEnd = run.get(run.size() - 1).number() + 1;
            if (runEnd < requiredEnd && mayBeStale(run, committedEnds)) {
                warnOfSkipped(run, committedEnds);
            } else {
                run.forEach(slot -> found.add(slot.number(), new FoundWal.Slot(true, false, slot.segments())));
            }
        }
        FoundWal.Usable part = found.usable(committedEnds);
        long end = part.wal().sealedEndSlot();
        if (end < requiredEnd && part.lost().isEmpty()) {
            findings.add(
                    Kind.MISSING,
                    wal.key(end),
                    "the slot is in none of the stores, but the " + wal + " continues to slot " + requiredEnd);
        }
        boolean isTrueEnd = end >= requiredEnd
                && wal.hasEnoughStores()
                && !mayBeStale(slots.subMap(part.wal().startSlot(), end).values(), committedEnds)
                && Optional.ofNullable(slots.get(end))
                        .map(slot -> slot.damages().isEmpty())
                        .orElse(true);
        // Nothing after a slot that is missing from two stores was acknowledged.
        return isTrueEnd ? new FoundWal.Usable(part.wal(), part.streamEnds(), part.segments(), List.of(), -1) : part;
    }

    /** The groups of consecutive slots with data. */
    private List<List<SlotCopies>> runs() {
        return slots.keySet().stream()
                .filter(slot -> hasData(slot) && !hasData(slot - 1))
                .map(start ->
                        slots.subMap(start, WalExtent.find(start, this::hasData).endSlot()))
                .map(run -> List.copyOf(run.values()))
                .toList();
    }

    private boolean hasData(long number) {
        SlotCopies slot = slots.get(number);
        return slot != null && slot.hasData();
    }

    /**
     * Whether these can be slots that one store kept because it missed a trim. Their records are then in objects, or belong to
     * streams whose objects have all been deleted since.
     */
    private static boolean mayBeStale(Collection<SlotCopies> run, Map<Long, Long> committedEnds) {
        return run.stream()
                .allMatch(slot -> slot.isSingle()
                        && slot.segments().stream()
                                .allMatch(segment -> segment.endOffset()
                                        <= committedEnds.getOrDefault(segment.streamId(), Long.MAX_VALUE)));
    }

    private void warnOfSkipped(List<SlotCopies> run, Map<Long, Long> committedEnds) {
        List<Long> streams = run.stream()
                .flatMap(slot -> slot.segments().stream())
                .map(StreamSegment::streamId)
                .filter(streamId -> !committedEnds.containsKey(streamId))
                .distinct()
                .sorted()
                .toList();
        if (!streams.isEmpty()) {
            findings.warn(wal + ": skipping " + run.size() + " slots from "
                    + wal.key(run.get(0).number())
                    + " on, which remain in one store before a gap. Their streams " + streams
                    + " have no objects: they were deleted or have expired, or the slots in the gap are lost");
        }
    }
}
