// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Where uploads write their data objects. Thread-safe; never blocks. */
public interface UploadTarget {
    /**
     * @param durable completes when the object may be committed
     * @param released completes, possibly much later, when the body is no longer used
     */
    record Put(CompletableFuture<Void> durable, CompletableFuture<?> released) {}

    /** What waits for an upload. */
    enum Waiter {
        NONE,
        /** The WAL is filling up or has lost a copy. */
        WAL,
        HANDOVER
    }

    /** @param waiter may change while the put is in flight */
    Put put(long objectId, List<ByteBuffer> body, Supplier<Waiter> waiter);

    /** Whether puts can succeed during an outage of the object store. */
    default boolean survivesOutages() {
        return false;
    }

    static UploadTarget of(ObjectStore store) {
        return (objectId, body, waiter) -> {
            CompletableFuture<Void> put = store.put(ObjectKeys.dataKey(objectId), body);
            return new Put(put, put);
        };
    }
}
