// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

/**
 * Cuts long work of one thread into short turns, after each of which threads that wait for its core go first. Else an event loop that
 * wakes up may wait for a whole time slice of the system, which is milliseconds; Java's priorities have no effect on Linux. Where nobody
 * waits it costs a system call for each turn.
 */
public final class Turns {
    private static final long TURN_NANOS = 150_000;
    private static final int STEPS_PER_LOOK = 16;

    private int steps;
    private long beganNanos = System.nanoTime();

    /** To be called after each small piece of the work, such as a row. */
    @SuppressWarnings("ThreadPriorityCheck") // only speed depends on it
    public void step() {
        if (++steps % STEPS_PER_LOOK == 0 && System.nanoTime() - beganNanos > TURN_NANOS) {
            Thread.yield();
            beganNanos = System.nanoTime();
        }
    }
}
