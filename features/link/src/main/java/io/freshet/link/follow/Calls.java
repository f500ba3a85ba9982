// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/** Waits for the results of admin requests. */
final class Calls {
    static final int TIMEOUT_MS = 10_000;

    private static final Waiting.Errors ERRORS = new Waiting.Errors(
            ErrorKind.UNAVAILABLE,
            "The request timed out",
            "The broker is shutting down",
            cause -> new FreshetException(ErrorKind.UNAVAILABLE, String.valueOf(cause.getMessage()), cause));

    private Calls() {}

    /** UNAVAILABLE, with the request's error as its cause, if it fails. */
    static <T> T await(Future<T> result) {
        return Waiting.get(result, Duration.ofMillis(2L * TIMEOUT_MS), ERRORS);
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
