// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The quorum interface used by the S3 WAL. Reads are local and see every command whose future this process has seen complete. Commands are
 * idempotent; they fail with FENCED (a newer registration of the caller), UNAVAILABLE (no leader responds) or INDETERMINATE (outcome
 * unknown: retry).
 */
public interface WalRegistry {
    /** WALs of one broker id that are not retired, ascending by broker epoch. */
    List<WalState> wals(int brokerId);

    /** A WAL that its owner is about to write; must complete before the first slot is put. */
    CompletableFuture<Void> open(int brokerId, long brokerEpoch);

    /**
     * As {@link #open}, for a WAL in other stores than the cluster's. For a WAL that is already open, this replaces the placement if
     * its version is higher. Like a trim, such a change is rejected while the owner is fenced.
     */
    CompletableFuture<Void> place(int brokerId, long walEpoch, WalPlacement placement);

    /**
     * Seals the WAL. A fence must already be stored in slot {@link WalSeal#endSlot()}. Fails with INVALID if the WAL has a different seal.
     */
    CompletableFuture<Void> seal(WalSeal seal);

    /**
     * What the quorum knows of a WAL now, whatever this process has seen so far; empty if it is retired (or was never opened).
     */
    CompletableFuture<Optional<WalState>> refreshed(int brokerId, long brokerEpoch);

    /**
     * Slots below {@code startSlot} are not needed any more; must complete before they are deleted. Never moves back. A sealed
     * WAL is freed as a whole: INVALID for a part of it, or while some of its records are in no object.
     */
    CompletableFuture<Void> trim(int brokerId, long brokerEpoch, long startSlot);

    /** Removes a sealed WAL that is no longer needed. Everything under its prefix becomes garbage. */
    CompletableFuture<Void> retire(int brokerId, long brokerEpoch);

    /** Reserves {@code count} object ids that are never allocated again. Each slot uses one as its nonce. */
    CompletableFuture<IdRange> reserveObjectIds(int count);
}
