// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalRegistry;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Records the end of a WAL in other stores than the cluster's, whose owner acknowledges nothing more. Used by tasks only. */
record WalClosing(WalKey wal, WalPlacement placement, WalStores stores, WalRegistry registry, LaneRetries retries) {
    private static final long TIMEOUT_MS = 2_000;

    /** A replicated WAL does without the note, but a restore needs no accepted loss if it finds one. */
    private static final long OPTIONAL_NOTE_TIMEOUT_MS = 250;

    /** Never fails. A replicated WAL without records is also sealed, so that it needs neither its replicas nor the object store. */
    CompletableFuture<Void> end(long startSlot, long endSlot) {
        CompletableFuture<Long> noted =
                retries.repeat(1, () -> WalNotes.proposeEnd(stores.main(), wal.brokerId(), wal.brokerEpoch(), endSlot));
        if (!placement.isReplicated() || !stores.replicas().endsInQuorum(wal.brokerEpoch())) {
            return within(TIMEOUT_MS, noted);
        }
        if (startSlot < endSlot) {
            return within(OPTIONAL_NOTE_TIMEOUT_MS, noted);
        }
        WalSeal seal = new WalSeal(wal.brokerId(), wal.brokerEpoch(), endSlot, Map.of());
        CompletableFuture<Void> recorded =
                retries.repeat(1, () -> registry.seal(seal)).exceptionallyCompose(error -> noted.thenRun(() -> {}));
        noted.thenRun(() -> recorded.complete(null));
        return CompletableFuture.allOf(within(TIMEOUT_MS, recorded), within(OPTIONAL_NOTE_TIMEOUT_MS, noted));
    }

    private CompletableFuture<Void> within(long timeoutMs, CompletableFuture<?> request) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Scheduler.Cancellable timeout = retries.after(timeoutMs, () -> ended.complete(null));
        request.whenComplete((result, error) -> {
            timeout.cancel();
            ended.complete(null);
        });
        return ended;
    }
}
