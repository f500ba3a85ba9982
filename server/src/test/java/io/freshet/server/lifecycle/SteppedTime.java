// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.fake.ManualScheduler;
import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;

/** A clock and a scheduler that advance together, and only when a test advances them. */
public final class SteppedTime implements Clock {
    private static final long STEP_MS = 50;

    public final ManualScheduler scheduler = new ManualScheduler();
    private long nowMs;

    public void advance(long ms) {
        for (long passed = 0; passed < ms; passed += STEP_MS) {
            nowMs += STEP_MS;
            scheduler.advance(STEP_MS);
        }
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }
}
