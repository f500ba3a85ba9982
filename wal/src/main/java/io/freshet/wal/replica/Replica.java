// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One node's store for the slots of all replicated WALs. Thread-safe; never blocks. Futures fail with UNAVAILABLE if the node or its
 * disk is, and with MISSING if the node is not in the cluster.
 */
public interface Replica {
    /** Fails unless the replica accepts writes. */
    CompletableFuture<Status> status();

    /**
     * Completes when the slot is synced; {@code body} must not change until then. All puts of a slot have the same bytes. Fails with
     * FENCED after a fence, and with UNAVAILABLE unless the key has the replica's current mark.
     */
    CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body);

    /** Completes if the replica has had no fence under this mark, and otherwise fails like a put. A node of version 0.5 rejects it. */
    CompletableFuture<Void> checkFence(Key wal);

    /**
     * Stores a takeover's copy of a slot under the key, whatever its mark and its fence. It replaces an earlier copy, which may be corrupt.
     * Completes when the slot is synced.
     */
    CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body);

    /** @param fences whether to reject all further puts. Only then does the response prove that a slot was not confirmed */
    CompletableFuture<Contents> list(Key wal, boolean fences);

    /** Fails with MISSING if the replica lacks the slot. The caller verifies the bytes. */
    CompletableFuture<ByteBuffer> read(Key wal, long slot);

    /** The staged objects on the same node. */
    default StagingDisk staging() {
        throw new FreshetException(ErrorKind.UNAVAILABLE, "The node does not store staged objects");
    }

    /**
     * The slots that one WAL has written under one mark. Marks are random, so the slots of an earlier cluster never match a key.
     *
     * @param mark the disk's ID and an incarnation, which changes whenever the replica loses its memory
     */
    record Key(int brokerId, long walEpoch, String mark) {}

    /**
     * @param rack empty if the node has none
     * @param isSaturated whether the disk has recently limited the throughput
     * @param isLeaving whether the node is shutting down, and waits for the owners to stop using its replica
     */
    record Status(String mark, String rack, boolean isSaturated, boolean isLeaving) {}

    /**
     * @param sizes the size of each slot
     * @param fencedMs how long ago the WAL was fenced, or any WAL with the same mark if that is an earlier one; 0 without a fence
     */
    record Contents(Standing standing, Map<Long, Long> sizes, long fencedMs) {
        public Contents(Standing standing, Map<Long, Long> sizes) {
            this(standing, sizes, 0);
        }
    }

    /** How reliably a replica knows the slots that it confirmed under a mark. */
    enum Standing {
        /** It has been running since, and knows all of them. */
        CURRENT,
        /** It has recovered them from the same disk, which has everything up to the last stamp in the quorum. */
        VERIFIED,
        /** It has recovered them from the same disk, which may have been rolled back. */
        RESTARTED,
        /** Its disk was emptied or rolled back, or is damaged. */
        LOST
    }
}
