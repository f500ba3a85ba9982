// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryService.Request;
import io.freshet.common.registry.RegistryService.Response;
import io.freshet.common.registry.SchemaUsers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Connects the feature that serves the schema registry with the parts of the broker that use it. Thread-safe. */
public final class BuiltInRegistry implements SchemaUsers {
    private final List<SchemaUsers> users = new CopyOnWriteArrayList<>();
    private volatile Function<Request, CompletableFuture<Response>> service = request -> CompletableFuture.failedFuture(
            new FreshetException(ErrorKind.UNAVAILABLE, "The schema registry is still starting; retry"));

    public void serveWith(Function<Request, CompletableFuture<Response>> service) {
        this.service = service;
    }

    /** Sends a request to this broker's registry, without HTTP. Does not block. */
    public CompletableFuture<Response> handle(Request request) {
        return service.apply(request);
    }

    public void addUsers(SchemaUsers more) {
        users.add(more);
    }

    @Override
    public Optional<String> rejection(String subject, String type, String text, Map<String, String> references) {
        return users.stream()
                .flatMap(user -> user.rejection(subject, type, text, references).stream())
                .findFirst();
    }

    @Override
    public Optional<String> need(String subject) {
        return users.stream().flatMap(user -> user.need(subject).stream()).findFirst();
    }
}
