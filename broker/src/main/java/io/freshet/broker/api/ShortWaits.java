// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Lets requests wait out a rare and transient state, which would otherwise use up a client's retries. One timer checks all conditions, and
 * only while there are any. The request memory bounds their number. Thread-safe.
 */
public final class ShortWaits {
    public static final long POLL_MS = 10;

    /** Below the shortest default timeouts of clients, such as the 6 s of kafka-go's Metadata requests. */
    public static final long MAX_WAIT_MS = 4_000;

    private final Scheduler scheduler;

    /** Guarded by this object. */
    private List<Wait> waits = new ArrayList<>();

    private record Wait(BooleanSupplier mustWait, CompletableFuture<Void> ended) {}

    public ShortWaits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Completes on the scheduler's thread when {@code mustWait}, which must be cheap, is false, or after the maximum time. */
    public CompletableFuture<Void> during(BooleanSupplier mustWait) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        ended.thenRun(scheduler.schedule(MAX_WAIT_MS, () -> ended.complete(null))::cancel);
        add(new Wait(mustWait, ended));
        return ended;
    }

    /** Continues a request on its event loop after such a wait. */
    public void postpone(KafkaRequest request, BooleanSupplier mustWait, Runnable rest) {
        during(mustWait).thenRunAsync(rest, request::runOnEventLoop).exceptionally(error -> {
            AsyncResponses.fail(request, error);
            return null;
        });
    }

    private synchronized void add(Wait wait) {
        if (waits.isEmpty()) {
            scheduler.schedule(POLL_MS, this::poll);
        }
        waits.add(wait);
    }

    private void poll() {
        List<Wait> due;
        synchronized (this) {
            due = waits;
            waits = new ArrayList<>();
        }
        for (Wait wait : due) {
            if (!wait.ended.isDone() && wait.mustWait.getAsBoolean()) {
                add(wait);
            } else {
                wait.ended.complete(null);
            }
        }
    }
}
