// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.api.RegistryService.Response;
import io.freshet.schemas.api.SchemaUsers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Connects the feature that serves the schema registry with the parts of the broker that use it. Thread-safe. */
public final class BuiltInRegistry implements SchemaUsers {
    private static final Response NOT_FETCHED = new Response(
            503,
            "{\"error_code\":50003,\"message\":\"The schema is not in this registry, and the registry of a link's source"
                    + " could not be asked for it; retry, and see freshet link status\"}");

    private volatile Function<Request, CompletableFuture<Boolean>> missing =
            request -> CompletableFuture.completedFuture(false);
    private final List<SchemaUsers> users = new CopyOnWriteArrayList<>();
    private volatile Function<Request, CompletableFuture<Response>> service = request -> CompletableFuture.failedFuture(
            new FreshetException(ErrorKind.UNAVAILABLE, "The schema registry is still starting; retry"));

    public static BuiltInRegistry of(FeatureContext context) {
        return context.shared().get(BuiltInRegistry.class);
    }

    public void serveWith(Function<Request, CompletableFuture<Response>> service) {
        this.service = service;
    }

    /** Sends a request to this broker's registry, without HTTP. Does not block. */
    public CompletableFuture<Response> handle(Request request) {
        List<String> path = request.path();
        if (path.size() < 3
                || !path.get(0).equals("schemas")
                || !List.of("ids", "guids").contains(path.get(1))) {
            return handleStored(request);
        }
        return handleStored(request)
                .thenCompose(response -> response.status() != 404
                        ? CompletableFuture.completedFuture(response)
                        : missing.apply(request)
                                .thenCompose(isFetched ->
                                        isFetched ? handleStored(request) : CompletableFuture.completedFuture(response))
                                .exceptionally(error -> NOT_FETCHED));
    }

    /** The same, without {@link #fetchMissingWith}. */
    public CompletableFuture<Response> handleStored(Request request) {
        return service.apply(request);
    }

    /**
     * Lets a feature supply the schema of a lookup by ID or GUID before a 404 is returned.
     *
     * @param missing must not block; completes with whether to look again, and fails if it is unknown whether the schema exists
     */
    public void fetchMissingWith(Function<Request, CompletableFuture<Boolean>> missing) {
        this.missing = missing;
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
