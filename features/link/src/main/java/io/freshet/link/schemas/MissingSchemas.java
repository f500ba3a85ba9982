// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.common.runtime.Threads;
import io.freshet.link.state.Link;
import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.copy.RegistryCopy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Copies a schema when it is looked up. Records are copied sooner than their schemas, and after a 404 a consumer would fail and a table would
 * write a dead letter. Thread-safe.
 */
final class MissingSchemas implements AutoCloseable {
    private final Supplier<List<Link>> following;
    private final Function<Link, RegistryCopy> copies;
    private final ExecutorService pool = Threads.pool("link-schema-lookups", 2, 64);
    private final Map<Lookup, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    private record Lookup(String kind, String id, Map<String, String> scope) {}

    MissingSchemas(Supplier<List<Link>> following, Function<Link, RegistryCopy> copies) {
        this.following = following;
        this.copies = copies;
    }

    /** As {@code BuiltInRegistry.fetchMissingWith} requires. Does not block. */
    CompletableFuture<Boolean> fetch(Request request) {
        List<Link> links = following.get();
        if (links.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        String subject = request.parameters().get("subject");
        Lookup lookup = new Lookup(
                request.path().get(1), request.path().get(2), subject == null ? Map.of() : Map.of("subject", subject));
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = inFlight.putIfAbsent(lookup, result);
        if (earlier != null) {
            return earlier.copy();
        }
        try {
            pool.execute(() -> run(lookup, links, result));
        } catch (RejectedExecutionException e) {
            inFlight.remove(lookup);
            result.completeExceptionally(e);
        }
        return result.copy();
    }

    private void run(Lookup lookup, List<Link> links, CompletableFuture<Boolean> result) {
        try {
            boolean isFound =
                    links.stream().anyMatch(link -> copies.apply(link).fetch(lookup.kind, lookup.id, lookup.scope));
            inFlight.remove(lookup);
            result.complete(isFound);
        } catch (RuntimeException e) {
            inFlight.remove(lookup);
            result.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
        Threads.stop(pool, Duration.ofSeconds(5));
        inFlight.values().forEach(result -> result.cancel(false));
    }
}
