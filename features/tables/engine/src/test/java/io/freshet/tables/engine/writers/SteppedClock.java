// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.runtime.Clock;

/** Starts at the Unix epoch and moves only when a test advances it. */
public final class SteppedClock implements Clock {
    private long nowMs;

    public void advanceSeconds(long seconds) {
        nowMs += seconds * 1_000;
    }

    public void advanceMs(long ms) {
        nowMs += ms;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }
}
