// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.s3.SlotReads.Content;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the WAL of a process that is dead, or whose registration the quorum no longer honours: fences it, reads it, seals it.
 * May be the owner's successor or any other broker; several may try at once and come to the same end.
 *
 * <p>Why no acknowledged record can be lost: the owner acknowledges slot <i>n</i> only if its own object lies in every slot from
 * the start to <i>n</i>. The fence is laid with put-if-absent into the first slot that is empty, <i>f</i>. Whatever lies below
 * <i>f</i> counts; slot <i>f</i> and all behind it can never be acknowledged, since the owner's put of <i>f</i> is refused however
 * late it arrives. If a slot that was empty turns out to exist when the fence is put, it came first: it counts, and the next empty
 * one is tried. The first fence in slot order is the end, whoever laid it, so that two recoverers, or one after a crash, agree.
 * How a slot that was lost is told from the end stands at {@link WalEnd}.
 */
public final class S3WalRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(S3WalRecovery.class);
    private static final int TRIES = 10;

    private final int readAheadSlots;
    private final ObjectStore store;
    private final WalRegistry registry;
    private final SlotFormat format;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final SlotListing listing;
    private final WalEnd end;

    /**
     * @param writerId broker that recovers; it signs the fences
     * @param readAheadSlots slots read at a time
     */
    public S3WalRecovery(
            int writerId,
            int readAheadSlots,
            ObjectStore store,
            WalRegistry registry,
            SlotFormat format,
            S3WalServices services) {
        this(writerId, readAheadSlots, store, registry, format, new SerialTasks(services.executor()), services);
    }

    S3WalRecovery(
            int writerId,
            int readAheadSlots,
            ObjectStore store,
            WalRegistry registry,
            SlotFormat format,
            SerialTasks tasks,
            S3WalServices services) {
        this.readAheadSlots = readAheadSlots;
        this.store = store;
        this.registry = registry;
        this.format = format;
        this.tasks = tasks;
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.listing = new SlotListing(store, retries);
        this.end = new WalEnd(writerId, store, registry, format, tasks, retries);
    }

    /**
     * Fences and seals {@code wal} unless that was done; its records stay where they are, for {@link SealedWals}. The quorum must
     * already refuse trims by the WAL's owner. Never blocks. Whoever else seals it meanwhile comes to the same end.
     *
     * @return completes when this process has seen a seal, or that the WAL is retired; fails with CORRUPT, naming the slot, if one
     *     that counts is missing or damaged
     */
    public CompletableFuture<Void> seal(WalState wal) {
        if (wal.isSealed()) {
            return CompletableFuture.completedFuture(null);
        }
        return listing.list(wal.brokerId(), wal.brokerEpoch(), wal.startSlot())
                .thenCompose(slots -> end.find(wal, slots).thenCompose(endSlot -> read(wal, slots, endSlot)))
                .thenCompose(content -> seal(wal, content))
                .exceptionallyCompose(error -> unlessSealed(wal, FreshetException.of(error)));
    }

    /** Every slot is verified; the seal says where the streams in them end. */
    private CompletableFuture<Content> read(WalState wal, NavigableMap<Long, Long> slots, long endSlot) {
        return new SlotReads(store, format, tasks, retries, readAheadSlots)
                .read(wal, slots, endSlot, (lsn, streamId, leaderEpoch, baseOffset, endOffset, payload) -> {});
    }

    private CompletableFuture<Void> seal(WalState wal, Content content) {
        WalSeal seal = new WalSeal(wal.brokerId(), wal.brokerEpoch(), content.endSlot(), content.streamEnds());
        return retries.repeat(TRIES, () -> registry.seal(seal))
                .thenRun(() -> LOG.info(
                        "Sealed the S3 WAL of broker {} epoch {}: slots {} to {}, {} records",
                        wal.brokerId(),
                        wal.brokerEpoch(),
                        wal.startSlot(),
                        content.endSlot(),
                        content.recordCount()));
    }

    /** A seal that another made of the WAL as it was a little earlier or later is as good. */
    private CompletableFuture<Void> unlessSealed(WalState wal, FreshetException failure) {
        return retries.repeat(TRIES, () -> registry.refreshed(wal.brokerId(), wal.brokerEpoch()))
                .thenCompose(present -> present.isEmpty() || present.get().isSealed()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : CompletableFuture.<Void>failedFuture(failure));
    }
}
