// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalNotes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Ends a WAL that brokers cannot take over, wherever its slots are. An express WAL keeps its records up to the first slot that no
 * store can supply. Used once, by one thread.
 */
public final class WalEnding {
    private static final int READ_THREADS = 8;

    static final String IS_SEALED =
            " is already sealed, so its end cannot be changed. Restore the slot, delete the topics that stay offline, or run"
                    + " bin/freshet storage fsck --rebuild --accept-loss";
    /** How long the stores are watched for new slots of a running owner. */
    public static final Duration WATCH = Duration.ofSeconds(2);

    private final OpenStore main;
    private final Options options;
    private final PlacedWals placed;
    private final ParallelReads reads;

    /**
     * @param acceptsLoss false to write nothing
     * @param assumesStopped whether to end an express WAL although its stores show no obstacle to a takeover
     * @param node a node to ask for the state of the WAL, if one is running
     * @param watch waits between two listings, which must not differ
     */
    public record Options(
            boolean acceptsLoss,
            boolean assumesStopped,
            WalStoreOptions walStores,
            Optional<NodeStorage> node,
            Runnable watch) {}

    /**
     * The result. The component names are the fields of {@code freshet storage end-wal --output json}.
     *
     * @param slot the key at which the WAL ends, or would end
     * @param slotsBehind the number of later slots that exist and are discarded
     * @param slotsKept the number of slots before the end that the cluster's object store keeps for an express WAL
     * @param losses what is discarded besides, and why, one sentence each
     * @param isReplicated if so, {@code isEnded} means only that the brokers may end the WAL
     */
    public record Report(
            String slot,
            long slotsBehind,
            boolean isEnded,
            long slotsKept,
            List<String> losses,
            boolean isReplicated) {}

    private WalEnding(OpenStore main, Options options, PlacedWals placed, ParallelReads reads) {
        this.main = main;
        this.options = options;
        this.placed = placed;
        this.reads = reads;
    }

    /** @throws FreshetException INVALID if the WAL needs no help, is being written, or is known to be sealed */
    public static Report run(OpenStore main, ObjectKeys.Slot slot, Options options) {
        OtherStores.reject(main);
        try (PlacedWals placed = new PlacedWals(main, options.walStores());
                ParallelReads reads = new ParallelReads(READ_THREADS)) {
            return new WalEnding(main, options, placed, reads).end(slot);
        }
    }

    private Report end(ObjectKeys.Slot slot) {
        PlacedWals.Name name = PlacedWals.Name.of(slot);
        Optional<StorageResponses.Wal> state = options.node().map(node -> requireAbandoned(node, slot));
        Optional<WalPlacement> placement = state.isPresent()
                ? state.map(wal -> new WalPlacement(1, wal.stores())).filter(stores -> !stores.isMain())
                : placed.placement(name);
        if (placement.isEmpty()) {
            if (WalEpochs.isExpress(name.epoch())) {
                throw invalid(
                        main.describe() + " has no object " + name.placementKey()
                                + ", which lists the stores of the WAL. Check the key and the bucket, or pass --http with a running node");
            }
            return endAtGap(main, slot);
        }
        placed.requireOwnStores(name, placement.get(), true);
        PlacedWal wal = placed.of(name, placement.get());
        if (wal.isReplicated()) {
            return endReplicated(
                    wal,
                    slot.number(),
                    state.map(known -> new WalNotes.AcceptedLoss(-1, known.startSlot()))
                            .orElse(WalNotes.AcceptedLoss.BY_COMMAND));
        }
        if (wal.isExpress()) {
            return endExpress(wal, state.map(StorageResponses.Wal::startSlot).orElse(slot.number()));
        }
        Optional<OpenStore> own = wal.counting().stream()
                .findFirst()
                .flatMap(place -> place.client().request(store -> store));
        return own.map(store -> endAtGap(store, slot)).orElseGet(() -> discardStore(wal, slot.number()));
    }

    private static StorageResponses.Wal requireAbandoned(NodeStorage node, ObjectKeys.Slot slot) {
        StorageResponses.Wal wal = node.wals().stream()
                .filter(known -> known.brokerId() == slot.brokerId() && known.brokerEpoch() == slot.brokerEpoch())
                .findFirst()
                .orElseThrow(() -> invalid("The " + WalEpochs.describe(slot.brokerId(), slot.brokerEpoch())
                        + " is unknown to the cluster or already retired. Check the key"));
        String name = "The " + new WalPlacement(0, wal.stores()).describe(wal.brokerId(), wal.brokerEpoch());
        if (wal.ownerAlive()) {
            throw invalid(name
                    + " belongs to a running broker, which uploads its records from memory. Leave the broker running");
        }
        if (wal.sealedEndSlot() != WalState.NOT_SEALED) {
            throw invalid(name + IS_SEALED);
        }
        return wal;
    }

    private Report endAtGap(OpenStore store, ObjectKeys.Slot slot) {
        MissingSlot missing = MissingSlot.find(store, slot);
        if (options.acceptsLoss()) {
            // A broker that is cut off from the quorum acknowledges writes until it finds a fence.
            options.watch().run();
            if (!missing.fenceOwner()) {
                throw isWritten(WalEpochs.describe(slot.brokerId(), slot.brokerEpoch()));
            }
        }
        return new Report(
                ObjectKeys.slotKey(slot.brokerId(), slot.brokerEpoch(), slot.number()),
                missing.laterSlots(),
                options.acceptsLoss() && missing.endWal(),
                0,
                List.of(),
                false);
    }

    /** Brokers read no slot from a store that has lost its mark. An end of 0 lets them seal the WAL without it. */
    private Report discardStore(PlacedWal wal, long fromSlot) {
        List<WalPlace> stores = ownStores(wal);
        NavigableSet<Long> listed = requireIdle(wal, fromSlot, stores);
        if (options.acceptsLoss()) {
            fence(wal, stores, listed.isEmpty() ? fromSlot : listed.last() + 1);
            writeEnd(wal, 0);
        }
        return new Report(
                wal.key(fromSlot),
                listed.size(),
                options.acceptsLoss(),
                0,
                List.of("all records of the " + wal + " that were not uploaded: " + wal.describeProblems()),
                false);
    }

    /** Includes stores that have lost their mark: a slot verifies against its key, so what is left in them is valid. */
    private static List<WalPlace> ownStores(PlacedWal wal) {
        return wal.places().stream()
                .filter(place -> !place.isForeign(wal.clusterId(), wal.main()))
                .toList();
    }

    /** Only brokers reach the replicas, so they find the end. */
    private Report endReplicated(PlacedWal wal, long slot, WalNotes.AcceptedLoss loss) {
        if (options.acceptsLoss()) {
            main.await(WalNotes.acceptLoss(main.writable(), wal.brokerId(), wal.epoch(), loss));
        }
        return new Report(
                wal.key(slot),
                0,
                options.acceptsLoss(),
                0,
                List.of("any records of the " + wal
                        + " from the first slot on that no replica supplies, up to 10 seconds of writes, or more if uploads were failing."
                        + " Nothing is lost if two of its three replicas are intact"),
                true);
    }

    private Report endExpress(PlacedWal wal, long fromSlot) {
        OptionalLong noted = readableEnd(wal);
        List<WalPlace> stores = ownStores(wal);
        NavigableMap<Long, SlotCopies> all = wal.readAll(reads, requireIdle(wal, fromSlot, stores), stores, true);
        NavigableMap<Long, SlotCopies> slots = new TreeMap<>(all.headMap(noted.orElse(Long.MAX_VALUE)));
        slots.values().removeIf(slot -> !slot.hasData());
        WalExtent extent = wal.extent(fromSlot, noted, slots);
        long end = extent.endSlot();
        if (!options.assumesStopped()) {
            requireObstacle(wal, fromSlot, extent.requiredEndSlot(), noted.isPresent());
        }
        Collection<SlotCopies> kept = slots.headMap(end).values();
        Collection<SlotCopies> discarded = slots.tailMap(end).values();
        if (options.acceptsLoss()) {
            long tail = all.values().stream()
                    .filter(SlotCopies::hasData)
                    .mapToLong(slot -> slot.number() + 1)
                    .reduce(fromSlot, Math::max);
            fence(wal, stores, tail);
            reads.forEach(List.copyOf(kept), slot -> copyToMain(wal, slot), key -> {});
            writeEnd(wal, end);
        }
        List<String> losses = new ArrayList<>();
        if (extent.hasGap()) {
            losses.add("the records in slot " + wal.key(end) + ", which has no readable copy, and in all later slots");
        } else if (noted.isEmpty() && !wal.hasEnoughStores()) {
            losses.add("any records in later slots that only the unavailable stores hold");
        }
        losses.replaceAll(loss -> wal.problems().isEmpty() ? loss : loss + ": " + wal.describeProblems());
        losses.addAll(describe(discarded));
        return new Report(wal.key(end), discarded.size(), options.acceptsLoss(), kept.size(), losses, false);
    }

    /** A corrupt end blocks a takeover too. It is replaced. */
    private OptionalLong readableEnd(PlacedWal wal) {
        try {
            return wal.notedEnd();
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT || !options.assumesStopped()) {
                throw e;
            }
            return OptionalLong.empty();
        }
    }

    /** Returns the slots from {@code fromSlot} on, unless their owner is still adding to them. */
    private NavigableSet<Long> requireIdle(PlacedWal wal, long fromSlot, List<WalPlace> stores) {
        NavigableSet<Long> before = wal.list(fromSlot, stores);
        options.watch().run();
        NavigableSet<Long> after = wal.list(fromSlot, stores);
        if (!before.containsAll(after)) {
            throw isWritten(wal.toString());
        }
        return after;
    }

    private void requireObstacle(PlacedWal wal, long fromSlot, long requiredEnd, boolean hasEnd) {
        WalExtent counted = wal.extent(fromSlot, OptionalLong.of(requiredEnd), wal.readAll(reads, fromSlot, true));
        if (!counted.hasGap() && (hasEnd || wal.hasEnoughStores())) {
            throw invalid("No slot of the " + wal + " from " + wal.key(fromSlot) + " on is lost, and "
                    + (hasEnd ? "it already has an end" : "enough of its stores are available")
                    + ", so brokers take it over automatically. Check the key, and the brokers' access to the stores");
        }
    }

    /** Stops an owner that is only suspended. A store that fails is skipped: it is among those that the operator abandons. */
    private static void fence(PlacedWal wal, List<WalPlace> stores, long slot) {
        ObjectKeys.Slot key = new ObjectKeys.Slot(wal.brokerId(), wal.epoch(), slot);
        for (WalPlace place : stores) {
            if (!place.client().mark().isEmpty()) { // an empty place may be a volume that is not mounted
                place.client().request(store -> MissingSlot.fence(store, key));
            }
        }
        if (wal.read(slot, stores, false).hasData()) {
            throw isWritten(wal.toString());
        }
    }

    private String copyToMain(PlacedWal wal, SlotCopies slot) {
        String key = wal.key(slot.number());
        if (!slot.isInMain()) {
            SlotCopies.Copy copy = Objects.requireNonNull(slot.data());
            long sizeBytes = Objects.requireNonNull(copy.verdict().layout()).sizeBytes();
            ByteBuffer bytes = copy.store().bytes(key, sizeBytes).read(0, Math.toIntExact(sizeBytes));
            main.await(main.writable().put(key, List.of(bytes)));
            if (!wal.read(slot.number(), List.of(), true).isInMain()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The copy of " + key + " in " + main.describe()
                                + " is not valid. The WAL was not ended; retry");
            }
        }
        return key;
    }

    private void writeEnd(PlacedWal wal, long end) {
        main.await(WalNotes.overwriteEnd(main.writable(), wal.brokerId(), wal.epoch(), end));
    }

    private static List<String> describe(Collection<SlotCopies> discarded) {
        Map<Long, Long> starts = new TreeMap<>();
        Map<Long, Long> ends = new HashMap<>();
        discarded.stream().flatMap(slot -> slot.segments().stream()).forEach(segment -> {
            starts.merge(segment.streamId(), segment.startOffset(), Math::min);
            ends.merge(segment.streamId(), segment.endOffset(), Math::max);
        });
        return starts.keySet().stream()
                .map(id -> "stream " + id + ", offsets [" + starts.get(id) + ", " + ends.get(id)
                        + "), unless they were uploaded")
                .toList();
    }

    private static FreshetException isWritten(String wal) {
        return invalid(
                "The " + wal + " is still being written, so it was not ended. A running broker uploads its records from"
                        + " memory. If another broker is taking the WAL over, retry");
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
