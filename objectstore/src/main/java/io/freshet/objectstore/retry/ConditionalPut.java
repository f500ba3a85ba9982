// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.driver.StoreDriver.Author;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One put-if-absent with its retries. All attempts carry the same nonce, which identifies an object that was written despite a lost
 * response. A rejection or a final failure is resolved by reading the object's nonce from the store.
 *
 * <p>Attempts are sequential, so the fields have one writer at a time. A future or the scheduler orders each handoff between threads.
 */
final class ConditionalPut {
    private final StoreDriver driver;
    private final Retries retries;
    private final String key;
    private final Body body;
    private final String nonce;
    private final CompletableFuture<PutOutcome> result = new CompletableFuture<>();
    private final FailedAttempts failed = new FailedAttempts();
    private int attempts;
    private boolean mayHaveWritten;

    ConditionalPut(StoreDriver driver, Retries retries, String key, Body body, String nonce) {
        this.driver = driver;
        this.retries = retries;
        this.key = key;
        this.body = body;
        this.nonce = nonce;
    }

    CompletableFuture<PutOutcome> run() {
        attempt();
        return result;
    }

    private void attempt() {
        attempts++;
        RetryLoop.start(() -> driver.create(key, body, nonce)).whenComplete((outcome, error) -> {
            if (error != null) {
                onFailure(FreshetException.of(error));
            } else if (outcome == PutOutcome.CREATED) {
                result.complete(PutOutcome.CREATED);
            } else {
                settle(null);
            }
        });
    }

    private void onFailure(FreshetException failure) {
        // By the driver's contract UNAVAILABLE leaves open whether the write took place; a bug promises nothing.
        mayHaveWritten |= failure.kind() == ErrorKind.UNAVAILABLE || failure.kind() == ErrorKind.INTERNAL;
        failed.add(failure);
        if (retries.mayRetry(failure, failed)) {
            retries.later("create", failed, this::attempt);
        } else if (mayHaveWritten) {
            settle(failure);
        } else {
            result.completeExceptionally(failed.sum(failure));
        }
    }

    /** Determines who wrote the object. {@code failure} is the last attempt's error, or null if the store rejected the put. */
    private void settle(@Nullable FreshetException failure) {
        retries.run("settle", () -> driver.authorOf(key, nonce)).whenComplete((author, error) -> {
            if (error == null && author == Author.SAME_NONCE) {
                result.complete(PutOutcome.CREATED);
            } else if (error == null && author == Author.OTHER_NONCE) {
                result.complete(PutOutcome.ALREADY_EXISTS);
            } else if (failure == null && !mayHaveWritten && (error == null || attempts == 1)) {
                // No store promises that a throttled attempt has had no effect.
                result.complete(PutOutcome.ALREADY_EXISTS);
            } else {
                result.completeExceptionally(indeterminate(author, error == null ? failure : error));
            }
        });
    }

    private FreshetException indeterminate(@Nullable Author author, @Nullable Throwable cause) {
        String found = author == null
                ? "the object could not be checked"
                : switch (author) {
                    case NO_OBJECT -> "the object does not exist yet, but a delayed write may still create it";
                    case UNSIGNED -> "the object has no nonce: another writer created it, or the store drops metadata";
                    default -> "the object has nonce " + author;
                };
        return new FreshetException(
                ErrorKind.INDETERMINATE,
                "Outcome of put-if-absent of '" + key + "' (" + body.sizeBytes() + " bytes, " + attempts
                        + " attempts) in " + driver.describe() + " is unknown: " + found
                        + "; read the object back before continuing"
                        + (cause == null
                                ? ""
                                : ". The last error was: "
                                        + FreshetException.unwrap(cause).getMessage()),
                cause);
    }
}
