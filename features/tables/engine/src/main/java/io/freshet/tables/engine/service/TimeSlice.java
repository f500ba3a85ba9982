// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a long round, such as one that is far behind or waiting for its schema registry, when other tables are waiting for its thread. The
 * slice starts at the first check, so that a table that is slow to open still makes progress. Thread-safe.
 */
final class TimeSlice {
    /** Longer than a publisher's timeout for a correction. Otherwise it would never stop waiting for one that has died. */
    private static final long LENGTH_NANOS = TimeUnit.SECONDS.toNanos(25);

    private final Clock clock;
    private final BooleanSupplier doOthersWait;
    private @Nullable Long beganNanos;
    private boolean isOver;

    TimeSlice(Clock clock, BooleanSupplier doOthersWait) {
        this.clock = clock;
        this.doOthersWait = doOthersWait;
    }

    /** Once true, it stays so. */
    synchronized boolean mustEnd() {
        if (beganNanos == null) {
            beganNanos = clock.nanoTime();
        }
        isOver |= clock.nanoTime() - beganNanos >= LENGTH_NANOS && doOthersWait.getAsBoolean();
        return isOver;
    }

    /** Whether the round was asked to end early. */
    synchronized boolean wasCutShort() {
        return isOver;
    }
}
