// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Scheduler.Cancellable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders the marker deliveries of each transactional id, and the start of its next transaction. Thread-safe; nothing blocks. */
final class EndingTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(EndingTransactions.class);

    /** How long the next transaction of an id waits for the previous one, before its producer has to retry. */
    static final long MAX_WAIT_MS = 1_000;

    private final Scheduler scheduler;
    /** The last delivery that was queued for each id. */
    private final Map<String, Delivery> deliveries = new ConcurrentHashMap<>();

    /**
     * @param free completes when further writes follow the completion in the log, or else with {@code ended}
     * @param ended completes when the completion is durable, or the delivery was abandoned
     */
    private record Delivery(CompletableFuture<Void> free, CompletableFuture<Void> ended) {}

    EndingTransactions(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    boolean contains(String id) {
        return deliveries.containsKey(id);
    }

    /**
     * Starts a delivery after the one that is in progress for the id has ended, even if that belongs to an earlier term. A marker of an
     * overlapping delivery could arrive after the completion and end the producer's next transaction.
     *
     * @param start receives the callback that releases the id's next transaction
     */
    void enqueue(String id, Function<Runnable, CompletableFuture<@Nullable Void>> start) {
        Delivery delivery = new Delivery(new CompletableFuture<>(), new CompletableFuture<>());
        Delivery previous = deliveries.put(id, delivery);
        (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous.ended)
                .thenCompose(ended -> start.apply(() -> delivery.free.complete(null)))
                .whenComplete((done, failure) -> {
                    deliveries.remove(id, delivery);
                    delivery.free.complete(null);
                    delivery.ended.complete(null);
                    if (failure != null) {
                        LOG.error("Failed to complete the transaction of transactional id {}", id, failure);
                    }
                });
    }

    /**
     * Runs {@code addition}, and retries it once if the id's previous transaction was still ending. EndTxn must not wait here: before
     * transaction version 2, a duplicate could then end the next transaction.
     */
    CompletableFuture<Void> whenFree(String id, Supplier<CompletableFuture<Void>> addition) {
        return addition.get().exceptionallyCompose(error -> {
            if (!(FreshetException.unwrap(error) instanceof ConcurrentTransactionsException)) {
                return CompletableFuture.failedFuture(error);
            }
            Delivery delivery = deliveries.get(id);
            if (delivery == null) {
                return addition.get(); // The delivery may have ended since the first attempt.
            }
            CompletableFuture<Void> waited = delivery.free.copy();
            Cancellable limit = scheduler.schedule(MAX_WAIT_MS, () -> waited.completeExceptionally(error));
            return waited.thenCompose(free -> {
                limit.cancel();
                return addition.get();
            });
        });
    }
}
