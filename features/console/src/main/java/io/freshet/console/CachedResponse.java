// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A response that is refreshed on access once it is a few seconds old. The stale response is served during the refresh unless it is a
 * minute old, so endpoints respond from memory and an unused console sends no requests. Slow responses are refreshed less often, so that
 * large clusters and busy machines spend no more time on them than others. Thread-safe.
 */
final class CachedResponse<T> {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(3);
    /** A response is cached for this multiple of the time that it took to load. */
    private static final int SHARE = 20;

    private static final long LONGEST_FRESH_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long OLD_NS = TimeUnit.SECONDS.toNanos(60);

    private final Supplier<CompletableFuture<T>> source;
    private final Clock clock;
    private @Nullable CompletableFuture<T> known;
    private @Nullable CompletableFuture<T> requested;
    private long knownAtNs;
    private long freshNs = FRESH_NS;

    CachedResponse(Supplier<CompletableFuture<T>> source, Clock clock) {
        this.source = source;
        this.clock = clock;
    }

    CompletableFuture<T> get() {
        CompletableFuture<T> response;
        synchronized (this) {
            long ageNs = known == null ? Long.MAX_VALUE : clock.nanoTime() - knownAtNs;
            if (known != null && (ageNs < freshNs || (requested != null && ageNs < OLD_NS))) {
                return known;
            }
            if (requested != null) {
                return requested;
            }
            response = new CompletableFuture<>();
            requested = response;
            if (known != null && ageNs < OLD_NS) {
                CompletableFuture<T> old = known;
                refresh(response);
                return response.isDone() ? response : old;
            }
        }
        refresh(response);
        return response;
    }

    private void refresh(CompletableFuture<T> response) {
        long beginNs = clock.nanoTime();
        CompletableFuture<T> created;
        try {
            created = source.get();
        } catch (RuntimeException e) {
            created = CompletableFuture.failedFuture(e);
        }
        created.whenComplete((value, error) -> {
            synchronized (this) {
                requested = null;
                if (error == null) {
                    known = response;
                    knownAtNs = clock.nanoTime();
                    freshNs = Math.max(FRESH_NS, Math.min(LONGEST_FRESH_NS, SHARE * (knownAtNs - beginNs)));
                }
            }
            if (error == null) {
                response.complete(value);
            } else {
                response.completeExceptionally(error);
            }
        });
    }
}
