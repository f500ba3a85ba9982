// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/** Where the slots of one WAL are read from. Used by tasks only. */
public interface SlotSource {
    /** The sizes of the slots from the WAL's start, at least of all below {@code endSlot} that exist. */
    CompletableFuture<NavigableMap<Long, Long>> sizes(long endSlot);

    /** Fails with MISSING or CORRUPT if the slot is lost. */
    CompletableFuture<ByteBuffer> read(long slot, long sizeBytes);
}
