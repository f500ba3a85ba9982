// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.QuorumSlots.MainUse;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalNotes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the end of a replicated WAL with its replicas alone. The first seal in the quorum counts, and a slot that may have one copy is
 * copied to a second replica. Only a failed attempt consults the cluster's object store, in which an operator can have accepted a loss.
 */
final class DirectEnd extends ReplicatedEnd {
    private static final Logger LOG = LoggerFactory.getLogger(DirectEnd.class);

    /** While the object store does not respond, the replicas are asked again at this interval. */
    private static final long RETRY_MS = 1_000;

    /** The failure is then reported. */
    private static final int MAX_ATTEMPTS = 10;

    private final ReplicatedProtocol protocol;
    private final Parts parts;
    private final int attempt;

    /** Whether the object store has an end or an accepted loss; null until an attempt has failed. */
    private final @Nullable CompletableFuture<Boolean> hasNotes;

    DirectEnd(ReplicatedProtocol protocol, Parts parts, WalState wal) {
        this(protocol, parts, wal, 1, null);
    }

    private DirectEnd(
            ReplicatedProtocol protocol,
            Parts parts,
            WalState wal,
            int attempt,
            @Nullable CompletableFuture<Boolean> hasNotes) {
        super(protocol, parts, wal, MainUse.IGNORED);
        this.protocol = protocol;
        this.parts = parts;
        this.attempt = attempt;
        this.hasNotes = hasNotes;
    }

    @Override
    public CompletableFuture<End> find() {
        return findUnnoted();
    }

    @Override
    protected CompletableFuture<Void> copy(long slot, ByteBuffer bytes) {
        return new SecondCopy(slot, bytes, retries).start(slots.stores(), () -> super.copy(slot, bytes));
    }

    @Override
    public CompletableFuture<EndRule> afterFailure(FreshetException failure) {
        CompletableFuture<Boolean> noted = hasNotes != null ? hasNotes : exchangeNotes();
        CompletableFuture<Void> waited = noted.thenRun(() -> {});
        Scheduler.Cancellable timeout = retries.after(RETRY_MS, () -> waited.complete(null));
        return waited.thenApply(done -> {
            timeout.cancel();
            if (noted.getNow(false)) {
                return new ReplicatedEnd(protocol, parts, wal, MainUse.LISTED);
            }
            if (noted.isDone() || attempt == MAX_ATTEMPTS) {
                throw failure;
            }
            return new DirectEnd(protocol, parts, wal, attempt + 1, noted);
        });
    }

    /** Writes the placement, which {@code end-wal} needs and the owner may have failed to write. A corrupt note counts as present. */
    private CompletableFuture<Boolean> exchangeNotes() {
        notePlacement();
        return retries.repeat(
                        1,
                        () -> WalNotes.readEnd(main, wal.brokerId(), wal.brokerEpoch())
                                .thenCombine(
                                        WalNotes.readAcceptedLoss(main, wal.brokerId(), wal.brokerEpoch()),
                                        (end, loss) -> end.isPresent()
                                                || loss.filter(found -> found.appliesTo(wal))
                                                        .isPresent()))
                .exceptionally(error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT);
    }

    /** The notes are for a quorum that is restored from a mirror without the seal. Nothing waits for them. */
    @Override
    public void onSealed(long endSlot) {
        LOG.info("Ended {} at slot {}", WalKey.nameOf(wal), endSlot);
        notePlacement();
        RetryLoop.start(() -> WalNotes.overwriteEnd(main, wal.brokerId(), wal.brokerEpoch(), endSlot));
    }

    private void notePlacement() {
        RetryLoop.start(() -> WalNotes.writePlacement(main, wal.brokerId(), wal.brokerEpoch(), wal.placement()));
    }
}
