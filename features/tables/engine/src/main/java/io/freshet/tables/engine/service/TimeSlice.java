// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a long round when other tables wait for its thread: one that is far behind, or waits for its schema registry. The time counts
 * from the first question, so that a table that is slow to open still gets on. Safe for use by many threads.
 */
final class TimeSlice {
    /** Longer than a publisher waits for a correction: else it would never give up on one that has died. */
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

    /** Whether the round was told to end. */
    synchronized boolean wasCutShort() {
        return isOver;
    }
}
