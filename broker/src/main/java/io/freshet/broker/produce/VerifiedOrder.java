// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of a connection in order while they wait for the coordinators of their transactions. Each verification begins when
 * its request arrives, so the additions of partitions share WAL writes. Other connections are not delayed. Thread-safe: a connection's
 * requests are served one at a time, by the caller or by a thread that completed a verification.
 *
 * @param <T> a request
 */
final class VerifiedOrder<T> {
    private static final CompletableFuture<VerificationResult> NOT_NEEDED =
            CompletableFuture.completedFuture(VerificationResult.NOT_NEEDED);

    private final Function<T, String> connection;
    private final Function<T, Optional<CompletableFuture<VerificationResult>>> verify;
    private final BiConsumer<T, VerificationResult> serve;
    /** Requests behind one that waits, by connection; guarded by this object's lock, as are the queues. */
    private final Map<String, Deque<Waiting<T>>> waiting = new HashMap<>();

    private record Waiting<T>(T request, CompletableFuture<VerificationResult> verification) {}

    /**
     * @param verify begins what a request has to wait for; empty if it has to wait for nothing
     * @param serve takes a request once it may be served; must not throw
     */
    VerifiedOrder(
            Function<T, String> connection,
            Function<T, Optional<CompletableFuture<VerificationResult>>> verify,
            BiConsumer<T, VerificationResult> serve) {
        this.connection = connection;
        this.verify = verify;
        this.serve = serve;
    }

    /** Serves the request, now or when its turn has come. Called in order for one connection. */
    void handle(T request) {
        String from = connection.apply(request);
        CompletableFuture<VerificationResult> verification =
                verify.apply(request).orElse(NOT_NEEDED);
        boolean isVerified = verification.isDone();
        synchronized (this) {
            Deque<Waiting<T>> before = waiting.get(from);
            if (before != null) {
                before.add(new Waiting<>(request, verification));
                return;
            }
            if (!isVerified) {
                waiting.put(from, new ArrayDeque<>());
            }
        }
        if (isVerified) {
            serve.accept(request, verification.getNow(VerificationResult.NOT_NEEDED));
        } else {
            serveFrom(from, new Waiting<>(request, verification));
        }
    }

    /** A loop, because callbacks on completed verifications would recurse once for each queued request. */
    private void serveFrom(String from, Waiting<T> first) {
        for (Waiting<T> next = first; next != null; next = next(from)) {
            Waiting<T> head = next;
            if (!head.verification.isDone()) {
                head.verification.thenRun(() -> serveFrom(from, head));
                return;
            }
            serve.accept(head.request, head.verification.getNow(VerificationResult.NOT_NEEDED));
        }
    }

    /** The next one in the connection's queue; without one the connection's requests are served at once again. */
    private synchronized @Nullable Waiting<T> next(String from) {
        Deque<Waiting<T>> queue = waiting.get(from);
        Waiting<T> next = queue == null ? null : queue.poll();
        if (next == null) {
            waiting.remove(from);
        }
        return next;
    }
}
