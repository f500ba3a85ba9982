// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Waits for object store calls. The store's own timeouts expire long before this one. */
final class StoreFutures {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Waiting.Errors ERRORS = new Waiting.Errors(
            ErrorKind.UNAVAILABLE,
            "The object store has not responded for " + TIMEOUT.toMinutes() + " minutes",
            "Interrupted while waiting for the object store",
            FreshetException::of);

    private StoreFutures() {}

    /** Returns the result, or throws a FreshetException. */
    static <T> T of(CompletableFuture<T> future) {
        return Waiting.get(future, TIMEOUT, ERRORS);
    }
}
