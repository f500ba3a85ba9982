// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.wal.s3.SlotReads.Content;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalRegistry;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the WAL of a process that is dead, or whose registration the quorum no longer honours: fences it, reads it, seals it. The
 * caller may be the owner's successor or any other broker; concurrent attempts find the same end.
 *
 * <p>Why no acknowledged record can be lost: the owner acknowledges slot <i>n</i> only if its own object is stored in every slot from the
 * start to <i>n</i>. The fence is written with put-if-absent into the first slot that is empty, <i>f</i>. All slots below <i>f</i> are part
 * of the WAL; slot <i>f</i> and all later ones can never be acknowledged, since the owner's put of <i>f</i> is rejected however late it
 * arrives. If a slot that was empty turns out to exist when the fence is put, it came first: it counts, and the next empty one is tried.
 * The first fence in slot order is the end, regardless of its writer, so that concurrent recoveries, or those before and after a crash,
 * agree. {@link WalExtent} distinguishes a lost slot from the end. Each other {@link EndRule} has its own argument.
 */
public final class S3WalRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(S3WalRecovery.class);
    private static final int TRIES = 10;

    private final int writerId;
    private final int readAheadSlots;
    private final WalStores stores;
    private final Clock clock;
    private final WalRegistry registry;
    private final SlotFormat format;
    private final SerialTasks tasks;
    private final LaneRetries retries;

    /**
     * @param writerId broker that recovers; it signs the fences
     * @param readAheadSlots slots read at a time
     */
    public S3WalRecovery(
            int writerId,
            int readAheadSlots,
            WalStores stores,
            WalRegistry registry,
            SlotFormat format,
            S3WalServices services) {
        this(writerId, readAheadSlots, stores, registry, format, new SerialTasks(services.executor()), services);
    }

    S3WalRecovery(
            int writerId,
            int readAheadSlots,
            WalStores stores,
            WalRegistry registry,
            SlotFormat format,
            SerialTasks tasks,
            S3WalServices services) {
        this.readAheadSlots = readAheadSlots;
        this.writerId = writerId;
        this.stores = stores;
        this.clock = services.clock();
        this.registry = registry;
        this.format = format;
        this.tasks = tasks;
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
    }

    /**
     * Fences and seals {@code wal} unless it is already sealed. Its records remain in place for {@link SealedWals}. The quorum must already
     * reject trims by the WAL's owner. Never blocks. Any process that seals it concurrently finds the same end.
     *
     * @return completes when this process has seen a seal, or that the WAL is retired; fails with CORRUPT, naming the slot, if one that
     *     counts is missing or damaged
     */
    public CompletableFuture<Void> seal(WalState wal) {
        if (wal.isSealed()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(wal)
                .thenComposeAsync(open -> open.placement().isMain() ? endAndSeal(open) : sealPlaced(open), tasks)
                .exceptionallyCompose(error -> unlessSealed(wal, FreshetException.of(error)));
    }

    /** The owner may have changed the start or the marks after the caller read them, until it was fenced. */
    private CompletableFuture<Void> sealPlaced(WalState seen) {
        return retries.repeat(TRIES, () -> registry.refreshed(seen.brokerId(), seen.brokerEpoch()))
                .thenCompose(present -> present.filter(wal -> !wal.isSealed())
                        .map(this::endAndSeal)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private CompletableFuture<Void> endAndSeal(WalState wal) {
        EndRule.Parts parts = new EndRule.Parts(writerId, registry, format, tasks, retries, clock);
        return endAndSeal(wal, stores.protocolOf(wal.placement()).endRule(parts, wal));
    }

    private CompletableFuture<Void> endAndSeal(WalState wal, EndRule rule) {
        return rule.find()
                .thenCompose(end -> read(wal, end))
                .handle((content, error) -> error != null
                        ? rule.afterFailure(FreshetException.of(error)).thenCompose(next -> endAndSeal(wal, next))
                        : rule.confirm()
                                .thenCompose(confirmed -> seal(wal, content))
                                .thenRun(() -> rule.onSealed(content.endSlot())))
                .thenCompose(next -> next);
    }

    /** Verifies every slot. The seal records the end offsets of the streams in them. */
    private CompletableFuture<Content> read(WalState wal, EndRule.End end) {
        return new SlotReads(end.slots(), format, tasks, readAheadSlots)
                .read(
                        wal,
                        end.sizes(),
                        end.endSlot(),
                        (lsn, streamId, leaderEpoch, baseOffset, endOffset, payload) -> {});
    }

    private CompletableFuture<Void> seal(WalState wal, Content content) {
        WalSeal seal = new WalSeal(wal.brokerId(), wal.brokerEpoch(), content.endSlot(), content.streamEnds());
        return retries.repeat(TRIES, () -> registry.seal(seal))
                .thenRun(() -> LOG.info(
                        "Sealed {}: slots {} to {}, {} records",
                        WalKey.nameOf(wal),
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
