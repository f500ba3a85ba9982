// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.follow;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/** Waits for the results of admin requests. */
final class Calls {
    static final int TIMEOUT_MS = 10_000;

    private Calls() {}

    /** UNAVAILABLE, with the request's error as its cause, if it fails. */
    static <T> T await(Future<T> result) {
        try {
            return result.get(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new FreshetException(ErrorKind.UNAVAILABLE, String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The request timed out", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The broker is shutting down", e);
        }
    }

    /** Returns the successful results and passes the others to {@code onFailure}. */
    static <K, V> Map<K, V> each(Map<K, ? extends Future<V>> results, BiConsumer<K, FreshetException> onFailure) {
        Map<K, V> values = new HashMap<>();
        results.forEach((key, result) -> {
            try {
                values.put(key, await(result));
            } catch (FreshetException e) {
                onFailure.accept(key, e);
            }
        });
        return values;
    }

    /** The results in the same order. It does not block. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }
}
