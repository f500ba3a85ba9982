// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a small object can be written to one store in time. Thread-safe; never blocks. */
public final class WriteProbe {
    private static final Logger LOG = LoggerFactory.getLogger(WriteProbe.class);
    static final long TIMEOUT_MS = 3_000;

    /** Probes take turns with several keys, because some stores accept only one write per second to each. */
    private static final int KEYS = 16;

    private final ObjectStore store;
    private final String keyPrefix;
    private final Scheduler scheduler;
    private int keyIndex;
    private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(true);

    WriteProbe(ObjectStore store, int brokerId, Scheduler scheduler) {
        this.store = store;
        this.keyPrefix = "probe/broker-" + brokerId + "-";
        this.scheduler = scheduler;
    }

    String describe() {
        return store.describe();
    }

    /** Concurrent callers share one probe. Never fails. */
    synchronized CompletableFuture<Boolean> run() {
        if (probe.isDone()) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            probe = result;
            keyIndex = (keyIndex + 1) % KEYS;
            String key = keyPrefix + keyIndex;
            scheduler.schedule(TIMEOUT_MS, () -> fail(result, key, "no response within " + TIMEOUT_MS + " ms"));
            store.put(key, List.of(ByteBuffer.allocate(1))).whenComplete((written, error) -> {
                if (error == null) {
                    result.complete(true);
                    store.delete(List.of(key));
                } else {
                    fail(result, key, String.valueOf(FreshetException.of(error).getMessage()));
                }
            });
        }
        return probe.copy();
    }

    private void fail(CompletableFuture<Boolean> result, String key, String reason) {
        if (result.complete(false)) {
            LOG.warn("Failed to write {} to check the object store {}: {}", key, store.describe(), reason);
        }
    }

    /** Completes with true as soon as {@code needed} of the results are true, and otherwise with false when all are known. */
    public static CompletableFuture<Boolean> atLeast(int needed, List<CompletableFuture<Boolean>> results) {
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        AtomicInteger successes = new AtomicInteger();
        CompletableFuture<?>[] counted = results.stream()
                .map(result -> result.thenApply(
                        isTrue -> isTrue && successes.incrementAndGet() >= needed && enough.complete(true)))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(counted).whenComplete((done, error) -> enough.complete(false));
        return enough;
    }
}
