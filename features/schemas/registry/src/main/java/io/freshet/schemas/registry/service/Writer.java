// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.View;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The only thread of a broker that commits, so that local writes do not conflict with each other. The requests that are waiting share one
 * commit. If another broker commits first, all of them are decided again.
 */
final class Writer implements AutoCloseable {
    /** Leaves room for the key of the layout. */
    static final int MAX_CHANGE_BYTES = RegistryStore.MAX_COMMIT_BYTES - 1_024;

    private static final int QUEUE_LENGTH = 1_024;
    private static final int MAX_BATCH = 64;

    private final RegistryStore store;
    private final Duration timeout;
    private final BlockingQueue<Exchange> queue = new ArrayBlockingQueue<>(QUEUE_LENGTH);
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ExecutorService thread = Threads.pool("registry-writer", 1, 1);

    /** Either a decision or a failure. Both may depend on earlier changes of the batch, so they count only after its commit. */
    private record Outcome(
            Exchange exchange,
            Exchange.@Nullable Decision decision,
            @Nullable Throwable failure) {}

    Writer(RegistryStore store, Duration timeout) {
        this.store = store;
        this.timeout = timeout;
    }

    /** The caller has caught up with the store since the request arrived. */
    void submit(Exchange exchange) {
        if (!queue.offer(exchange)) {
            throw Errors.busy();
        }
        if (isScheduled.compareAndSet(false, true)) {
            thread.execute(this::drain);
        }
    }

    private void drain() {
        isScheduled.set(false);
        List<Exchange> batch = new ArrayList<>();
        while (true) {
            queue.drainTo(batch, MAX_BATCH - batch.size());
            if (batch.isEmpty()) {
                return;
            }
            try {
                commit(batch);
            } catch (RuntimeException | Error e) {
                batch.forEach(exchange -> exchange.fail(e));
            }
            batch.removeIf(exchange -> exchange.response().isDone());
        }
    }

    private void commit(List<Exchange> batch) {
        List<Outcome> outcomes;
        List<Change> changes;
        long revision;
        try (View view = store.view()) {
            Transaction all = new Transaction(view);
            outcomes = decide(batch, all);
            if (all.sizeBytes() > 0) {
                State.markLayout(all);
            }
            changes = all.changes();
            revision = view.revision();
        }
        if (changes.isEmpty() || commit(revision, changes, outcomes)) {
            outcomes.forEach(Writer::respond);
        }
    }

    /** Decides as many requests as fit into one commit. */
    private static List<Outcome> decide(List<Exchange> batch, Transaction all) {
        List<Outcome> outcomes = new ArrayList<>();
        for (Exchange exchange : batch) {
            if (exchange.response().isDone()) {
                continue;
            }
            try {
                Exchange.Decision decision = exchange.decide(all, false);
                if (all.sizeBytes() + decision.transaction().sizeBytes() > MAX_CHANGE_BYTES) {
                    break;
                }
                decision.transaction().changes().forEach(all::apply);
                outcomes.add(new Outcome(exchange, decision, null));
            } catch (RuntimeException e) {
                outcomes.add(new Outcome(exchange, null, e));
            }
        }
        return outcomes;
    }

    private boolean commit(long revision, List<Change> changes, List<Outcome> outcomes) {
        try {
            return Waiting.on("The commit", timeout, store.commit(revision, changes));
        } catch (RuntimeException e) {
            boolean isRejected = FreshetException.of(e).kind() == ErrorKind.INVALID;
            ApiError error = Errors.unavailable(
                    isRejected ? "The change was not stored" : "The change may not have been stored; retry it", e);
            for (Outcome outcome : outcomes) {
                if (outcome.decision() != null && !isRejected) {
                    outcome.exchange().audit(outcome.decision(), " (outcome unknown)");
                }
                outcome.exchange().fail(error);
            }
            return false;
        }
    }

    private static void respond(Outcome outcome) {
        if (outcome.decision() != null) {
            outcome.exchange().finish(outcome.decision());
        } else {
            outcome.exchange().fail(Objects.requireNonNull(outcome.failure()));
        }
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(2));
    }
}
