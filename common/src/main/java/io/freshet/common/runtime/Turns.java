// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Cuts long work of one thread into short turns, after each of which threads that wait for its core go first. Else an event loop that
 * wakes up may wait for a whole time slice of the system, which is milliseconds; Java's priorities have no effect on Linux. Where nobody
 * waits it costs a system call for each turn.
 */
public final class Turns {
    private static final long TURN_NANOS = 150_000;
    private static final long MAX_TURN_NANOS = 100_000_000;
    private static final int STEPS_PER_LOOK = 16;
    private static final ThreadLocal<Turn> TURN = ThreadLocal.withInitial(Turn::new);

    private int steps;

    /** Limits the CPU that one thread uses. */
    public interface Pacer {
        /** Called between two turns, and may pause the thread. Returns whether the thread should also yield its core. */
        boolean pace();
    }

    /** Shared by all loops of a thread. */
    private static final class Turn {
        long endNanos = System.nanoTime();

        @Nullable
        Pacer pacer;
    }

    /** Sets the pacer of the calling thread, and returns the previous one. */
    public static @Nullable Pacer paceWith(@Nullable Pacer pacer) {
        Turn turn = TURN.get();
        Pacer previous = turn.pacer;
        turn.pacer = pacer;
        return previous;
    }

    /** To be called after each small piece of the work, such as a row. */
    public void step() {
        if (++steps % STEPS_PER_LOOK == 0) {
            Turn turn = TURN.get();
            if (System.nanoTime() - turn.endNanos > 0) {
                next(turn);
            }
        }
    }

    /** A turn is as long as the wait before it. Otherwise busy threads, which use their whole time slices, would starve this one. */
    @SuppressWarnings("ThreadPriorityCheck") // only speed depends on it
    private static void next(Turn turn) {
        boolean yields = turn.pacer == null || turn.pacer.pace();
        long beforeNanos = System.nanoTime();
        if (yields) {
            Thread.yield();
        }
        long nowNanos = System.nanoTime();
        turn.endNanos = nowNanos + Math.max(TURN_NANOS, Math.min(MAX_TURN_NANOS, nowNanos - beforeNanos));
    }
}
