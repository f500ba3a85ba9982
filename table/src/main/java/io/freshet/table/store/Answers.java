// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for an object store, which gives up by itself long before the limit here. */
final class Answers {
    private static final long TIMEOUT_MINUTES = 10;

    private Answers() {}

    /** The answer; a FreshetException if there is none. */
    static <T> T of(CompletableFuture<T> future) {
        try {
            return future.get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw FreshetException.of(e);
        } catch (TimeoutException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The object store has not responded for " + TIMEOUT_MINUTES + " minutes", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while waiting for the object store", e);
        }
    }
}
