// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.recovery.repair.OffsetRange;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.wal.replica.EndProof;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalNotes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the slots that block the takeover of a failed broker's S3, express or replicated WAL. The methods block. */
public record WalRepair(NodeStorage node, OpenStore store, Supplier<Map<Long, String>> partitionNames) {
    /**
     * The component names are fields of {@code freshet storage repair --output json}.
     *
     * @param remedy what the operator must do because a repair cannot end the WAL; empty if it can
     * @param lost the offsets that ending it discards, for the partitions that have records in later slots
     * @param replicas null unless this is a replicated WAL that is not sealed
     */
    public record BlockedWal(
            String slot,
            String damage,
            String remedy,
            List<LostRecords> lost,
            @Nullable Replicas replicas) {
        BlockedWal(String slot, String damage, String remedy, List<LostRecords> lost) {
            this(slot, damage, remedy, lost, null);
        }

        /** Whether {@link #acceptLoss} helps. */
        public boolean needsConsent() {
            return replicas == null ? remedy.isEmpty() : !replicas.lossAccepted;
        }
    }

    /**
     * @param loss what ending the WAL discards
     * @param awaited what brokers need even after the loss is accepted; empty if nothing
     */
    public record Replicas(boolean lossAccepted, String loss, String awaited) {}

    /** Writes nothing. */
    public List<BlockedWal> find() {
        List<BlockedWal> found = new ArrayList<>();
        try (PlacedWals placed = new PlacedWals(store, WalStoreOptions.RECORDED);
                ParallelReads reads = new ParallelReads(ObjectCopier.THREADS)) {
            for (StorageResponses.Wal state : node.wals()) {
                if (!state.ownerAlive() && !WalFsck.isFreed(state)) {
                    PlacedWal wal = placed.of(state);
                    Optional<BlockedWal> inspected =
                            wal.isReplicated() ? inspectReplicas(state, wal, reads) : inspect(state, wal, reads);
                    inspected
                            // A takeover that has progressed meanwhile deletes slots.
                            .filter(blocked -> node.wals().contains(state))
                            .ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private Optional<BlockedWal> inspect(StorageResponses.Wal state, PlacedWal wal, ParallelReads reads) {
        boolean isSealed = WalFsck.isSealed(state);
        OptionalLong end;
        try {
            end = isSealed ? OptionalLong.of(state.sealedEndSlot()) : wal.notedEnd();
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            String first = wal.key(state.startSlot());
            return Optional.of(new BlockedWal(
                    first,
                    "the recorded end of the " + wal + " is damaged",
                    "Run " + endWal(first) + " --assume-stopped",
                    List.of()));
        }
        NavigableMap<Long, SlotCopies> slots = wal.readAll(reads, state.startSlot(), true);
        WalExtent extent = wal.confirmedExtent(state.startSlot(), end, slots);
        SlotCopies atEnd = slots.get(extent.endSlot());
        boolean isDamaged = atEnd != null && !atEnd.damages().isEmpty();
        boolean isEndUnknown = end.isEmpty() && (!wal.hasEnoughStores() || (isDamaged && !wal.isExpress()));
        if (!extent.hasGap() && !isEndUnknown) {
            return Optional.empty();
        }
        String key = wal.key(extent.endSlot());
        String damage = "this slot of the " + wal + " is " + (isDamaged ? "damaged" : "missing");
        if (isSealed) {
            return Optional.of(new BlockedWal(key, damage, "The WAL" + WalEnding.IS_SEALED, List.of()));
        }
        if (!wal.problems().isEmpty()) {
            // A store may be unavailable only briefly, or only from this host.
            return Optional.of(new BlockedWal(
                    key,
                    wal.describeProblems(),
                    "Restore access to the stores. If they are permanently lost, run "
                            + endWal(wal.key(state.startSlot())),
                    List.of()));
        }
        return Optional.of(new BlockedWal(key, damage, "", lost(slots, extent.endSlot())));
    }

    private Optional<BlockedWal> inspectReplicas(StorageResponses.Wal state, PlacedWal wal, ParallelReads reads) {
        ReplicaCopies copies = ReplicaCopies.read(node, state, wal, reads, true);
        WalExtent extent = copies.extent();
        if (!extent.hasGap() && (extent.isRecorded() || copies.proof().isComplete())) {
            return Optional.empty();
        }
        String key = wal.key(extent.endSlot());
        String damage = "the takeover of the " + wal + " waits at this slot"
                + copies.problems().stream().map(problem -> "; " + problem).collect(Collectors.joining());
        if (extent.isRecorded()) {
            return Optional.of(new BlockedWal(
                    key, damage, "Start any unavailable nodes, and retry. The WAL" + WalEnding.IS_SEALED, List.of()));
        }
        EndProof proof = copies.proof();
        boolean isAccepted = store.await(WalNotes.readAcceptedLoss(store.writable(), wal.brokerId(), wal.epoch()))
                .filter(loss -> state.startSlot() <= loss.maxStartSlot())
                .isPresent();
        Replicas replicas = new Replicas(
                isAccepted,
                proof.hasTwoIntactDisks() && !extent.hasGap()
                        ? "nothing, because two replicas are intact, unless one was restored from a snapshot"
                        : "any records from this slot on that were only on lost disks: up to 10 seconds of writes, or more if uploads were failing",
                proof.awaited().isEmpty() ? "" : proof.howToStopWaiting());
        return Optional.of(new BlockedWal(key, damage, proof.remedy(), List.of(), replicas));
    }

    private static String endWal(String key) {
        return "bin/freshet storage end-wal " + key + " --accept-loss --bucket URI --http HOST:PORT";
    }

    private List<LostRecords> lost(NavigableMap<Long, SlotCopies> slots, long endSlot) {
        Map<Long, Long> kept = endOffsets(slots.headMap(endSlot).values());
        Map<Long, String> names = partitionNames.get();
        List<LostRecords> lost = new ArrayList<>();
        endOffsets(slots.tailMap(endSlot).values()).forEach((id, endOffset) -> {
            for (StorageResponses.Stream uploaded : node.stream(id)) {
                long startOffset = Math.max(uploaded.endOffset(), kept.getOrDefault(id, 0L));
                if (startOffset < endOffset) {
                    lost.add(LostRecords.of(
                            new OffsetRange(id, startOffset, endOffset), Optional.ofNullable(names.get(id))));
                }
            }
        });
        return lost;
    }

    private static Map<Long, Long> endOffsets(Collection<SlotCopies> slots) {
        Map<Long, Long> ends = new TreeMap<>();
        slots.forEach(slot ->
                slot.segments().forEach(segment -> ends.merge(segment.streamId(), segment.endOffset(), Math::max)));
        return ends;
    }

    /** Discards the slot and all later ones. Returns false if the WAL needs another remedy, or if the slot has reappeared. */
    public boolean end(BlockedWal wal) {
        return wal.replicas == null && acceptLoss(wal);
    }

    /** Like {@link #end}, but also lets the brokers end a replicated WAL. */
    public boolean acceptLoss(BlockedWal wal) {
        WalEnding.Options options = new WalEnding.Options(
                true, false, WalStoreOptions.RECORDED, Optional.of(node), () -> Threads.pause(WalEnding.WATCH));
        return wal.needsConsent()
                && WalEnding.run(store, ObjectKeys.slot(wal.slot).orElseThrow(), options)
                        .isEnded();
    }
}
