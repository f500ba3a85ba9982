// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Dispatches each {@link Question} to the handler of its subject. Thread-safe. */
public final class QuestionRouter {
    private final Map<String, Function<Question, CompletableFuture<Object>>> handlers = new ConcurrentHashMap<>();

    /**
     * @param handler must not block; it may throw {@link RejectedExecutionException} when it is busy
     * @throws IllegalArgumentException if the subject already has a handler
     */
    public void add(String subject, Function<Question, CompletableFuture<Object>> handler) {
        if (handlers.putIfAbsent(subject, handler) != null) {
            throw new IllegalArgumentException("The subject " + subject + " already has a handler");
        }
    }

    public CompletableFuture<Object> answer(Question question) {
        Function<Question, CompletableFuture<Object>> handler = handlers.get(question.about());
        if (handler == null) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID,
                    "This broker does not serve requests for '" + question.about()
                            + "'; it is still starting, or runs another version"));
        }
        try {
            return handler.apply(question);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.THROTTLED, "Too many concurrent requests to this broker; retry", e));
        }
    }
}
