// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.LostSlots;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.SlotWrite;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalRegistry;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends an unsealed S3 WAL at its first fence, which is written into the first empty slot if there is none. If {@link WalExtent} finds
 * that slot to be a gap, nothing is written and the recovery fails. Used by tasks only.
 */
final class WalEnd implements EndRule {
    private static final Logger LOG = LoggerFactory.getLogger(WalEnd.class);
    private static final int TRIES = 10;

    /** A slot or two are lost to puts that were in flight, or to another recoverer. More mean that the owner is still writing. */
    private static final int LOST_SLOTS_BEFORE_ANNOUNCING = 3;

    private static final int LOOK_AHEAD_SLOTS = 16;

    private final int writerId;
    private final ObjectStore main;
    private final WalState open;
    private final SingleStoreSlots source;

    private final WalRegistry registry;
    private final SlotFormat format;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private int lostSlots;
    private boolean usesStore;

    WalEnd(Parts parts, ObjectStore main, WalState open, SingleStoreSlots source) {
        this.writerId = parts.writerId();
        this.main = main;
        this.open = open;
        this.source = source;
        this.registry = parts.registry();
        this.format = parts.format();
        this.tasks = parts.tasks();
        this.retries = parts.retries();
    }

    /** A WAL's own store is not needed if the owner has withdrawn it, or if the noted end shows that there is nothing to read. */
    @Override
    public CompletableFuture<End> find() {
        if (open.placement().isMain()) {
            return findFence();
        }
        return retries.verified(TRIES, () -> WalNotes.readEnd(main, open.brokerId(), open.brokerEpoch()))
                .thenCompose(end -> !open.placement().isWritable() || end.orElse(Long.MAX_VALUE) <= open.startSlot()
                        ? CompletableFuture.completedFuture(new End(open.startSlot(), source, new TreeMap<>()))
                        : findFence());
    }

    /** Fails with CORRUPT if a slot is lost. */
    private CompletableFuture<End> findFence() {
        usesStore = true;
        return source.sizes(Long.MAX_VALUE)
                .thenCompose(
                        slots -> find(open, slots, open.startSlot()).thenApply(end -> new End(end, source, slots)));
    }

    @Override
    public CompletableFuture<Void> confirm() {
        return usesStore ? source.verifyMark() : CompletableFuture.completedFuture(null);
    }

    /** Requires that there is no fence and no missing slot below {@code fromSlot}. */
    private CompletableFuture<Long> find(WalState wal, NavigableMap<Long, Long> slots, long fromSlot) {
        long fenceBytes = fenceBytes(wal);
        WalExtent extent = WalExtent.find(fromSlot, number -> slots.getOrDefault(number, 0L) > fenceBytes);
        long slot = extent.endSlot();
        Long size = slots.get(slot);
        if (size != null) {
            return unlessFence(wal, slots, slot, size);
        }
        return slots.higherKey(slot) == null ? fence(wal, slots, slot) : unlessLost(wal, slots, extent);
    }

    private long fenceBytes(WalState wal) {
        SlotKey key = new SlotKey(wal.brokerId(), wal.brokerEpoch(), wal.startSlot());
        return format.fence(new SlotName(key, writerId, 0)).sizeBytes();
    }

    private CompletableFuture<Long> unlessFence(
            WalState wal, NavigableMap<Long, Long> slots, long slot, long sizeBytes) {
        return content(wal, slot, sizeBytes)
                .thenCompose(content ->
                        content.isFence() ? CompletableFuture.completedFuture(slot) : find(wal, slots, slot + 1));
    }

    private CompletableFuture<SlotContent> content(WalState wal, long slot, long sizeBytes) {
        return new SlotReads(source, format, tasks, 1).content(wal, slot, sizeBytes);
    }

    /** A listing is not a snapshot, so it can miss a slot and show later ones. */
    private CompletableFuture<Long> unlessLost(WalState wal, NavigableMap<Long, Long> slots, WalExtent extent) {
        long hole = extent.endSlot();
        return retries.<Optional<ObjectStat>>repeat(TRIES, () -> source.store().stat(key(wal, hole)))
                .thenCompose(stat -> {
                    if (stat.isPresent()) {
                        slots.put(hole, stat.get().sizeBytes());
                        return find(wal, slots, hole);
                    }
                    return withLaterSlots(wal, slots, extent)
                            .thenCompose(found -> found.hasGap()
                                    ? CompletableFuture.failedFuture(lost(wal, slots, hole))
                                    : fence(wal, slots, hole));
                });
    }

    /** Reads the last slot, which has the owner's most recent evidence, and the fences, which a slot that was in flight can follow. */
    private CompletableFuture<WalExtent> withLaterSlots(
            WalState wal, NavigableMap<Long, Long> slots, WalExtent extent) {
        long fenceBytes = fenceBytes(wal);
        CompletableFuture<WalExtent> result = CompletableFuture.completedFuture(extent);
        for (Map.Entry<Long, Long> later :
                slots.tailMap(extent.endSlot(), false).entrySet()) {
            long slot = later.getKey();
            long sizeBytes = later.getValue();
            if (sizeBytes <= fenceBytes || slot == slots.lastKey()) {
                result = result.thenCompose(
                        known -> content(wal, slot, sizeBytes).thenApply(known::withLaterSlot));
            }
        }
        return result;
    }

    private FreshetException lost(WalState wal, NavigableMap<Long, Long> slots, long hole) {
        String key = key(wal, hole);
        return new FreshetException(
                ErrorKind.CORRUPT,
                "Slot '" + key + "' of an S3 WAL is missing from "
                        + source.store().describe() + ", but "
                        + slots.tailMap(hole, false).size()
                        + " later slots exist. Its owner had acknowledged it, so the bucket has lost it. Restore"
                        + " the object from a previous version or a replica of the bucket, and find the lifecycle"
                        + " rule or user that deletes objects under wal/. " + LostSlots.howToDiscard(wal, hole));
    }

    private static String key(WalState wal, long slot) {
        return SlotWrite.keyOf(new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot));
    }

    private CompletableFuture<Long> fence(WalState wal, NavigableMap<Long, Long> slots, long slot) {
        return retries.repeat(TRIES, () -> registry.reserveObjectIds(1)).thenCompose(id -> {
            SlotKey key = new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot);
            SlotName name = new SlotName(key, writerId, id.first());
            return retries.<PutOutcome>repeat(
                            TRIES,
                            () -> source.store()
                                    .putIfAbsent(
                                            key(wal, slot), format.fence(name).body()))
                    .thenCompose(outcome -> {
                        if (outcome != PutOutcome.CREATED) {
                            return slotLost(wal).thenCompose(noted -> cameFirst(wal, slots, slot));
                        }
                        LOG.info(
                                "Fenced the S3 WAL of broker {} epoch {} at slot {}",
                                wal.brokerId(),
                                wal.brokerEpoch(),
                                slot);
                        return CompletableFuture.completedFuture(slot);
                    });
        });
    }

    /** An owner that serves without its lease could always be faster, so it is asked to stop. A failed attempt is repeated later. */
    private CompletableFuture<Void> slotLost(WalState wal) {
        return ++lostSlots % LOST_SLOTS_BEFORE_ANNOUNCING != 0
                ? CompletableFuture.completedFuture(null)
                : retries.<Void>repeat(
                                1, () -> WalNotes.announceTakeover(main, wal.brokerId(), wal.brokerEpoch(), writerId))
                        .exceptionally(error -> null);
    }

    /**
     * The slot already exists. Reading it shows whether it is the owner's slot, another process's fence, or this process's fence after a
     * lost response.
     */
    private CompletableFuture<Long> cameFirst(WalState wal, NavigableMap<Long, Long> slots, long slot) {
        return retries.<Optional<ObjectStat>>repeat(TRIES, () -> source.store().stat(key(wal, slot)))
                .thenCompose(stat -> {
                    if (stat.isEmpty()) {
                        return CompletableFuture.failedFuture(new FreshetException(
                                ErrorKind.CORRUPT,
                                "The object store reported that slot '" + key(wal, slot)
                                        + "' exists, but it was not found: the store does not enforce put-if-absent. Check the"
                                        + " store before taking any other action"));
                    }
                    slots.put(slot, stat.get().sizeBytes());
                    return lookAhead(wal, slots, slot).thenCompose(added -> find(wal, slots, slot));
                });
    }

    /**
     * Adds the slots that an owner who was still writing has filled after {@code slot}. Trying to fence each of them would take a commit and
     * two requests, one after another.
     */
    private CompletableFuture<Boolean> lookAhead(WalState wal, NavigableMap<Long, Long> slots, long slot) {
        CompletableFuture<Boolean> allExist = CompletableFuture.completedFuture(true);
        for (int i = 1; i <= LOOK_AHEAD_SLOTS && lostSlots >= LOST_SLOTS_BEFORE_ANNOUNCING; i++) {
            long next = slot + i;
            allExist = allExist.thenCombine(
                    retries.<Optional<ObjectStat>>repeat(
                            TRIES, () -> source.store().stat(key(wal, next))),
                    (earlierExist, stat) -> {
                        Optional<ObjectStat> adjacent = stat.filter(found -> earlierExist);
                        adjacent.ifPresent(found -> slots.put(next, found.sizeBytes()));
                        return adjacent.isPresent();
                    });
        }
        return allExist;
    }
}
