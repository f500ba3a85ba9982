// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.schemas.api.SchemaUsers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Asks the tables on separate threads, so that a slow catalog cannot hold a thread of the registry for longer than a timeout. */
record TimedUsers(SchemaUsers users, ExecutorService threads, Duration timeout) implements SchemaUsers {
    @Override
    public Optional<String> rejection(String subject, String type, String text, Map<String, String> references) {
        return query(subject, () -> users.rejection(subject, type, text, references));
    }

    @Override
    public Optional<String> need(String subject) {
        return query(subject, () -> users.need(subject));
    }

    private Optional<String> query(String subject, Supplier<Optional<String>> request) {
        CompletableFuture<Optional<String>> result = CompletableFuture.supplyAsync(request, threads);
        try {
            return Waiting.on("The check", timeout, result);
        } catch (FreshetException e) {
            result.cancel(false);
            throw Errors.unavailable("Cannot check the tables of subject '" + subject + "', so nothing was changed", e);
        }
    }
}
