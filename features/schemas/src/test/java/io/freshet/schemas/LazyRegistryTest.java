// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LazyRegistryTest {
    private static final RegistryService.Request REQUEST =
            new RegistryService.Request("GET", List.of("subjects"), Map.of(), "", RegistryCaller.BROKER);

    private final List<String> events = new CopyOnWriteArrayList<>();

    private LazyRegistry.Opened open() {
        events.add("opened");
        RegistryService service = new RegistryService() {
            @Override
            public CompletableFuture<Response> handle(Request request) {
                return CompletableFuture.completedFuture(new Response(200, "[]"));
            }

            @Override
            public void close() {
                events.add("closed service");
            }
        };
        return new LazyRegistry.Opened(service, () -> events.add("closed store"));
    }

    @Test
    void requestsThatArriveWhileItOpensShareOneAttempt() {
        CompletableFuture<Boolean> mayOpen = new CompletableFuture<>();
        try (LazyRegistry registry = new LazyRegistry(() -> {
            mayOpen.join();
            return open();
        })) {
            var responses = List.of(registry.handle(REQUEST), registry.handle(REQUEST), registry.handle(REQUEST));
            assertThat(responses).noneMatch(CompletableFuture::isDone);
            mayOpen.complete(true);
            assertThat(responses).allMatch(response -> response.join().status() == 200);
        }
        assertThat(events).containsExactly("opened", "closed service", "closed store");
    }

    @Test
    void aFailureToOpenIsRetriableAndTheNextRequestRetries() {
        try (LazyRegistry registry = new LazyRegistry(() -> {
            if (events.isEmpty()) {
                events.add("failed");
                throw new FreshetException(ErrorKind.MISSING, "no such bucket");
            }
            return open();
        })) {
            assertUnavailable(registry, "no such bucket");
            assertThat(registry.handle(REQUEST).join().status()).isEqualTo(200);
        }
    }

    @Test
    void anUnusedRegistryIsNeverOpened() {
        LazyRegistry registry = new LazyRegistry(this::open);
        registry.close();
        assertUnavailable(registry, "shutting down");
        assertThat(events).isEmpty();
    }

    private static void assertUnavailable(LazyRegistry registry, String message) {
        assertThatThrownBy(() -> registry.handle(REQUEST).join())
                .hasMessageContaining(message)
                .matches(error -> FreshetException.of(error).kind() == ErrorKind.UNAVAILABLE);
    }
}
