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
 * Keeps the requests of a connection in order while one of them waits for the coordinator of its transaction: those behind it
 * wait too, and are verified and served one after the other when it is done. Other connections go on. Safe for use by many
 * threads: a connection's first request is served by its caller, those that waited by the thread that completed the
 * verification, one at a time.
 *
 * @param <T> a request
 */
final class VerifiedOrder<T> {
    private final Function<T, String> connection;
    private final Function<T, Optional<CompletableFuture<VerificationResult>>> verify;
    private final BiConsumer<T, VerificationResult> serve;
    /** Requests behind one that waits, by connection; guarded by this object's lock, as are the queues. */
    private final Map<String, Deque<T>> waiting = new HashMap<>();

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
        synchronized (this) {
            Deque<T> before = waiting.get(from);
            if (before != null) {
                before.add(request);
                return;
            }
        }
        Optional<CompletableFuture<VerificationResult>> verification = verify.apply(request);
        if (verification.isEmpty()) {
            serve.accept(request, VerificationResult.NOT_NEEDED);
            return;
        }
        synchronized (this) {
            waiting.put(from, new ArrayDeque<>());
        }
        serveWhenVerified(from, request, verification.get());
    }

    private void serveWhenVerified(String from, T request, CompletableFuture<VerificationResult> verification) {
        verification.thenAccept(verified -> {
            serve.accept(request, verified);
            serveRest(from);
        });
    }

    private void serveRest(String from) {
        for (T next = next(from); next != null; next = next(from)) {
            Optional<CompletableFuture<VerificationResult>> verification = verify.apply(next);
            // A callback on a completed verification would recurse once for each queued request.
            if (verification.isPresent() && !verification.get().isDone()) {
                serveWhenVerified(from, next, verification.get());
                return;
            }
            VerificationResult none = VerificationResult.NOT_NEEDED;
            serve.accept(
                    next, verification.isEmpty() ? none : verification.get().getNow(none));
        }
    }

    /** The next one in the connection's queue; without one the connection's requests are served at once again. */
    private synchronized @Nullable T next(String from) {
        Deque<T> queue = waiting.get(from);
        T next = queue == null ? null : queue.poll();
        if (next == null) {
            waiting.remove(from);
        }
        return next;
    }
}
