// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.KafkaServerConfig;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the produce requests that connections have in flight by their memory. A count would not do: librdkafka sends one request per
 * partition and does not wait for responses, so it needs thousands in flight while a WAL write takes 250 ms.
 *
 * <p>The first {@code maxRequestsInFlight} requests of a connection do not depend on other connections. Further ones share a budget, of
 * which a connection may use as much as remains free. A connection therefore only ever waits for its own responses. Thread-safe.
 */
final class ProducePipelines {
    /** The heap of a request that {@link RequestCost} omits: its context, buffer handles and futures. */
    static final int REQUEST_BYTES = 2 << 10;

    private final int unsharedRequests;
    private final long maxConnectionBytes;
    private final AtomicLong freeBytes;

    ProducePipelines(KafkaServerConfig.Limits limits, long heapBytes) {
        this.unsharedRequests = limits.maxRequestsInFlight();
        this.maxConnectionBytes = limits.requestMemoryBytes() / 4;
        this.freeBytes = new AtomicLong(Math.min(maxConnectionBytes, heapBytes / 8));
    }

    /** Whether a connection with this much in flight may read another request. */
    boolean hasRoom(int requests, long bytes) {
        return bytes < (requests < unsharedRequests ? maxConnectionBytes : freeBytes.get());
    }

    /** Returns the charge of a request that starts behind {@code earlierRequests}, or null if it has none. */
    @Nullable
    Charge charge(int earlierRequests, long bytes) {
        return earlierRequests < unsharedRequests ? null : new Charge(bytes);
    }

    /** A request's part of the shared budget. */
    final class Charge {
        private final AtomicLong heldBytes;

        private Charge(long bytes) {
            heldBytes = new AtomicLong(bytes);
            freeBytes.addAndGet(-bytes);
        }

        /** Repeated calls have no effect. */
        void release() {
            freeBytes.addAndGet(heldBytes.getAndSet(0));
        }
    }
}
