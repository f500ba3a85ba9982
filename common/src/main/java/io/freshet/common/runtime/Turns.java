// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Splits a thread's long-running work into short turns and yields the core after each. Otherwise an event loop that wakes up may wait for a
 * whole OS time slice, which lasts milliseconds; Java's thread priorities have no effect on Linux. If no thread is waiting, the cost is one
 * system call per turn.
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

    /** Call after each small unit of work, such as a row. */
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
