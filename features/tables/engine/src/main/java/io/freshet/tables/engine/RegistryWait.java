// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.runtime.Clock;
import io.freshet.schemas.formats.client.RegistryWaits;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A publisher's wait for its schema registry. A broker limits it, so that the round fails with the registry's error and frees its thread. */
final class RegistryWait implements RegistryWaits {
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Clock clock;
    private final BooleanSupplier isStopped;
    private final boolean isLimited;
    private @Nullable Long firstFailureNanos;
    private boolean isOver;

    RegistryWait(Clock clock, BooleanSupplier isStopped, boolean isLimited) {
        this.clock = clock;
        this.isStopped = isStopped;
        this.isLimited = isLimited;
    }

    @Override
    public boolean isStopped() {
        isOver = isLimited && firstFailureNanos != null && clock.nanoTime() - firstFailureNanos >= MAX_NANOS;
        return isOver || isStopped.getAsBoolean();
    }

    @Override
    public void waiting(String reason) {
        if (firstFailureNanos == null) {
            firstFailureNanos = clock.nanoTime();
        }
    }

    @Override
    public void resumed() {
        firstFailureNanos = null;
    }

    @Override
    public boolean reportsFailures() {
        return isLimited;
    }

    /** Whether the limit has ended a wait. */
    boolean wasEnded() {
        return isOver;
    }
}
