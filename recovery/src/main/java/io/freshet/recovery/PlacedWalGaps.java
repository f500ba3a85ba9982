// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.wal.slot.WalExtent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Predicts what a cluster that is restored from its mirror recovers of its S3 and express WALs. Its brokers use the placements in
 * the mirror, which can be older than those in the cluster's object store. Used by one thread.
 */
final class PlacedWalGaps {
    static final String UNLESS_REPLICATED = " that no surviving replica holds";

    private final PlacedWals placed;
    private final ParallelReads reads;
    private final List<SegmentTrailer> recovered = new ArrayList<>();
    private final List<SegmentTrailer> unreferenced = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<String> missingSlots = new ArrayList<>();
    private long slots;

    private PlacedWalGaps(PlacedWals placed, ParallelReads reads) {
        this.placed = placed;
        this.reads = reads;
    }

    /**
     * @param slots the number of slots that the brokers recover
     * @param recovered the segments in these slots
     * @param unreferenced the segments in other slots
     * @param losses WALs that cannot be read in full, one sentence each
     * @param missingSlots where such WALs must be ended
     */
    record Result(
            long slots,
            List<SegmentTrailer> recovered,
            List<SegmentTrailer> unreferenced,
            List<String> losses,
            List<String> missingSlots) {}

    /**
     * @param mirrored the WALs in the mirror
     * @param isUploaded whether a WAL is sealed and the mirror has the uploads of all its records
     */
    static Result find(
            PlacedWals placed, ParallelReads reads, List<WalState> mirrored, Predicate<WalState> isUploaded) {
        PlacedWalGaps gaps = new PlacedWalGaps(placed, reads);
        Map<PlacedWals.Name, WalPlacement> noted = new LinkedHashMap<>();
        placed.names().forEach(name -> gaps.placement(name).ifPresent(placement -> noted.put(name, placement)));
        List<PlacedWal> known = new ArrayList<>();
        for (WalState state : mirrored) {
            PlacedWals.Name name = new PlacedWals.Name(state.brokerId(), state.brokerEpoch());
            boolean isNeeded = !state.isFreed() && !isUploaded.test(state);
            if (!state.placement().isMain()) {
                WalPlacement newest = Optional.ofNullable(noted.remove(name))
                        .filter(placement ->
                                placement.version() > state.placement().version())
                        .orElse(state.placement());
                PlacedWal current = placed.of(name, newest);
                known.add(current);
                if (isNeeded) {
                    gaps.checkMirrored(state, placed.of(name, state.placement()), current);
                }
            } else if (!state.isExpress() && isNeeded) {
                PlacedWal wal = placed.of(name, WalPlacement.MAIN);
                gaps.checkMirrored(state, wal, wal);
            }
        }
        noted.forEach((name, placement) -> {
            PlacedWal wal = placed.of(name, placement);
            known.add(wal);
            gaps.checkUnknown(wal);
        });
        placed.forEachStray(
                reads,
                known,
                stray -> gaps.unreferenced.addAll(
                        Objects.requireNonNull(stray.layout()).segments()));
        return new Result(gaps.slots, gaps.recovered, gaps.unreferenced, gaps.losses, gaps.missingSlots);
    }

    private Optional<WalPlacement> placement(PlacedWals.Name name) {
        try {
            return placed.placement(name);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            losses.add("possibly the records of the " + WalEpochs.describe(name.brokerId(), name.epoch()) + ": "
                    + e.getMessage());
            return Optional.empty();
        }
    }

    /** The mirror ends before this WAL was opened, or after it was retired. */
    private void checkUnknown(PlacedWal wal) {
        long end = wal.notedEnd().orElse(Long.MAX_VALUE);
        wal.readAll(reads, 0, false).headMap(end).values().forEach(slot -> unreferenced.addAll(slot.trailers()));
        if (!wal.hasEnoughStores() && end > 0) {
            losses.add("any records in the " + wal + ", which is not in the mirror and cannot be checked: "
                    + wal.describeProblems());
        }
    }

    /** @param current {@code wal} with the newest marks */
    private void checkMirrored(WalState state, PlacedWal wal, PlacedWal current) {
        long start = state.startSlot();
        OptionalLong end = state.isSealed() ? OptionalLong.of(state.sealedEndSlot()) : wal.notedEnd();
        if (end.isPresent() && end.getAsLong() <= start) {
            return;
        }
        NavigableMap<Long, SlotCopies> found =
                wal.readAll(reads, start, false).headMap(end.orElse(Long.MAX_VALUE), false);
        boolean hasNewerMarks = current.version() > wal.version();
        if (wal.isReplicated()) {
            checkReplicated(wal, start, end, found);
            return;
        }
        if (end.isEmpty() && hasNewerMarks && current.wasWritable() && !(wal.wasWritable() && wal.hasEnoughStores())) {
            losses.add("the records in the " + wal
                    + ", because the mirror lacks the current marks of its stores. To keep them, first "
                    + (current.hasUnreachableStore()
                            ? "restore access to the stores (" + current.describeProblems() + "), and then "
                            : "")
                    + (wal.isExpress()
                            ? "run bin/freshet storage end-wal " + wal.key(start)
                                    + " --bucket URI --assume-stopped --accept-loss"
                            : "try bin/freshet storage fsck --rebuild, which does not need the mirror"));
            return;
        }
        WalExtent extent = wal.confirmedExtent(start, end, found);
        long hole = extent.endSlot();
        recover(found.headMap(hole).values());
        SlotCopies atEnd = found.get(hole);
        boolean isDamaged =
                !wal.isExpress() && atEnd != null && !atEnd.damages().isEmpty();
        if (extent.hasGap() || isDamaged || (end.isEmpty() && !wal.hasEnoughStores())) {
            found.tailMap(hole).values().forEach(slot -> unreferenced.addAll(slot.trailers()));
            reportUnreadable(state, wal, hole);
        }
    }

    /** Only the copies in the cluster's object store can be checked. */
    private void checkReplicated(PlacedWal wal, long start, OptionalLong end, NavigableMap<Long, SlotCopies> found) {
        WalExtent extent = wal.extent(start, end, found);
        recover(found.headMap(extent.endSlot()).values());
        if (extent.hasGap() || end.isEmpty()) {
            losses.add(describeFrom(wal, extent.endSlot()) + UNLESS_REPLICATED);
        }
    }

    private void recover(Collection<SlotCopies> readable) {
        slots += readable.size();
        readable.forEach(slot -> recovered.addAll(slot.trailers()));
    }

    private static String describeFrom(PlacedWal wal, long slot) {
        return "any records in the " + wal + " from slot " + wal.key(slot) + " on";
    }

    private void reportUnreadable(WalState state, PlacedWal wal, long hole) {
        String what = describeFrom(wal, hole);
        if (wal.hasUnreachableStore()) {
            losses.add(what + ", unless the brokers can reach its stores: " + wal.describeProblems());
            return;
        }
        losses.add(what + (wal.problems().isEmpty() ? ", which is missing or damaged" : ": " + wal.describeProblems()));
        if (!state.isSealed()) {
            missingSlots.add(wal.key(wal.hasEnoughStores() ? hole : state.startSlot()));
        }
    }
}
