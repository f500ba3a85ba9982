// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.QuorumEnd;
import io.freshet.wal.slot.QuorumListing;
import io.freshet.wal.slot.QuorumSlots.MainUse;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalNotes.AcceptedLoss;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the end of a replicated WAL. Replicas are fenced by their listing, and {@link ReplicaFences} decides which slot is a possible end.
 * No lease is awaited. This rule uses the notes and copies in the cluster's object store; {@link DirectEnd} does without them.
 */
class ReplicatedEnd extends QuorumEnd<ReplicaPlace> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedEnd.class);

    private final ReplicatedProtocol protocol;
    private final Clock clock;
    private final ReplicaFences fences;

    ReplicatedEnd(ReplicatedProtocol protocol, Parts parts, WalState wal, MainUse mainUse) {
        super(protocol.main(), wal, protocol.slots(wal, mainUse, parts.format(), parts.retries()), parts.retries());
        this.protocol = protocol;
        this.clock = parts.clock();
        this.fences = new ReplicaFences(wal, slots, parts);
    }

    @Override
    protected CompletableFuture<Long> endSlot(QuorumListing listing, CompletableFuture<OptionalLong> notedEnd) {
        return retries.verified(TRIES, () -> WalNotes.readAcceptedLoss(main, wal.brokerId(), wal.brokerEpoch()))
                .thenCompose(accepted -> accepted.filter(loss -> loss.appliesTo(wal))
                        .map(loss -> notedEnd.thenCompose(noted -> salvage(loss, noted.orElse(Long.MAX_VALUE))))
                        .orElseGet(() -> super.endSlot(listing, notedEnd)));
    }

    @Override
    protected CompletableFuture<Void> whenListed(QuorumListing listing) {
        return listing.whenSettled();
    }

    @Override
    protected CompletableFuture<Boolean> fence(long slot) {
        return fences.isEnd(slot);
    }

    @Override
    public CompletableFuture<Void> confirm() {
        if (!fences.absent().isEmpty()) {
            String event = "The takeover of " + WalKey.nameOf(wal) + " did not wait for "
                    + EndProof.describe(fences.absent())
                    + ", and relied on a disk that was verified after a restart";
            LOG.warn("{}", event);
            protocol.replicas().addEvent(event);
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * A slot whose acknowledgment a later slot records was synced to two disks. If only one of them responds, the other is the failure that
     * the WAL tolerates, and the new leaders upload the records sooner than the slots could be copied.
     */
    @Override
    protected CompletableFuture<Long> firstToCopy(long end) {
        long start = wal.startSlot();
        return end <= start
                ? CompletableFuture.completedFuture(start)
                : slots.fetch(end - 1)
                        .thenApply(last -> Math.max(start, last.content().acknowledgedSlots()))
                        .exceptionallyCompose(
                                error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT
                                        ? firstToCopy(end - 1)
                                        : CompletableFuture.failedFuture(error));
    }

    /** Ends the WAL at the first slot that cannot be read. */
    private CompletableFuture<Long> salvage(AcceptedLoss loss, long maxEnd) {
        if (maxEnd <= wal.startSlot()) {
            return CompletableFuture.completedFuture(wal.startSlot());
        }
        return fences.responses()
                .thenCompose(done -> slots.main().list(wal.startSlot()))
                .thenCompose(done -> {
                    long hole = WalExtent.find(wal.startSlot(), slot -> slot < maxEnd && slots.hasData(slot))
                            .endSlot();
                    if (hole < maxEnd) {
                        requireSurvivors(loss, fences.proof(hole));
                    }
                    return readAndCopyAll(hole);
                })
                .thenCompose(end -> retries.repeat(
                                TRIES, () -> WalNotes.overwriteEnd(main, wal.brokerId(), wal.brokerEpoch(), end))
                        .thenApply(done -> end));
    }

    /** Fails while a node that does not respond may have the missing slot. After a restore, absent brokers are abandoned in the end. */
    private void requireSurvivors(AcceptedLoss loss, EndProof proof) {
        List<Integer> awaited = proof.awaited();
        if (awaited.isEmpty()) {
            return;
        }
        if (!loss.isOfRestore()) {
            throw fences.unknownEnd(proof.howToStopWaiting());
        }
        boolean hasGraceEnded = protocol.grace().hasEnded(loss.restoredOffset(), clock.nanoTime());
        boolean isAnyExpected = protocol.replicas().nodes().nodes().stream()
                .anyMatch(node -> awaited.contains(node.id()) && node.role() != ReplicaNodes.Role.ABSENT);
        if (!hasGraceEnded || isAnyExpected) {
            throw fences.unknownEnd("Start " + EndProof.describe(awaited)
                    + " now to keep the records. After a restore, the takeover waits for all voters, and "
                    + RestoreGrace.PERIOD.toSeconds() + " seconds for other brokers");
        }
        LOG.warn(
                "Discarding any records of {} that were only on {}, which did not return after the restore",
                WalKey.nameOf(wal),
                EndProof.describe(awaited));
    }
}
