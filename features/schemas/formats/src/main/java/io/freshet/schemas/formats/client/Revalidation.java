// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.RegisteredSchema;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Verifies cached schemas, because another context can give their IDs a second meaning later. One for each cache. Not thread-safe. */
public final class Revalidation {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** The pause after a request, as a multiple of its duration, so that a slow registry takes little of the caller's time. */
    private static final int PAUSE_FACTOR = 20;

    private final Clock clock;
    private long pausedUntilNs;

    public Revalidation(Clock clock) {
        this.clock = clock;
        pausedUntilNs = clock.nanoTime();
    }

    public boolean isDue(long verifiedNs) {
        long nowNs = clock.nanoTime();
        return nowNs - verifiedNs >= INTERVAL_NS && nowNs - pausedUntilNs >= 0;
    }

    /** False only if the registry contradicts the schema. It remains valid during an outage and after its deletion. */
    public boolean isValid(SchemaRegistry registry, SchemaId id, String subject, RegisteredSchema cached) {
        long startNs = clock.nanoTime();
        try {
            return registry.meanings(id, subject).equals(List.of(cached));
        } catch (FreshetException e) {
            return true;
        } finally {
            pausedUntilNs = startNs + (clock.nanoTime() - startNs) * PAUSE_FACTOR;
        }
    }
}
