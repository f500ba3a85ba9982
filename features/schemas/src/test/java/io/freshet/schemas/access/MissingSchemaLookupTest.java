// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.api.RegistryService.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class MissingSchemaLookupTest {
    private final BuiltInRegistry registry = new BuiltInRegistry();
    private final AtomicBoolean isStored = new AtomicBoolean();

    private int status(String... path) {
        registry.serveWith(
                request -> CompletableFuture.completedFuture(new Response(isStored.get() ? 200 : 404, "{}")));
        return registry.handle(new Request("GET", List.of(path), Map.of(), "", RegistryCaller.BROKER))
                .join()
                .status();
    }

    @Test
    void aFetchedSchemaIsReturned() {
        assertThat(status("schemas", "ids", "1")).isEqualTo(404);
        registry.fetchMissingWith(request -> CompletableFuture.completedFuture(!isStored.getAndSet(true)));
        assertThat(status("subjects", "a", "versions")).isEqualTo(404);
        assertThat(status("schemas", "guids", "g")).isEqualTo(200);
    }

    /** A table would turn a 404 into a dead letter. */
    @Test
    void anUnreachableSourceIsRetriable() {
        registry.fetchMissingWith(request -> CompletableFuture.failedFuture(new IllegalStateException("down")));
        assertThat(status("schemas", "ids", "1")).isEqualTo(503);
    }
}
