// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One store of a WAL, as its owner writes to it: a bucket or a replica. Never blocks. */
public interface SlotStore {
    /** May be called by any thread. Fails with FENCED if the store rejects the whole WAL. */
    CompletableFuture<PutOutcome> put(SlotKey key, List<ByteBuffer> body);

    /** Reads a slot for which a put has reported that it exists. Empty if it has another size. */
    CompletableFuture<Optional<ByteBuffer>> readBack(SlotKey key, long sizeBytes);

    /** Empty if the store discards trimmed slots without a request. */
    Optional<SlotDeletions> deletions();

    /** Whether requests are independent and have a price, so that slots are paced and a slow put is hedged. */
    boolean isPaced();

    /** The store is skipped while it has this many puts in flight for slots that are durable without it. */
    int maxBacklogSlots();
}
