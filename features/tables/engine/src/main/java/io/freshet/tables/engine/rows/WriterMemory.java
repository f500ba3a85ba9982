// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

/** Divides the heap among the writers that run at the same time. A writer is one thread. */
public final class WriterMemory {
    /** A command has one writer, but may also maintain or read the table. */
    private static final int MIN_SLOTS = 2;

    private static final ThreadLocal<Integer> SLOTS = ThreadLocal.withInitial(() -> MIN_SLOTS);

    private WriterMemory() {}

    /** From now on, the calling thread is one of this many writers. */
    public static void divideAmong(int writers) {
        SLOTS.set(Math.max(MIN_SLOTS, writers));
    }

    /** The calling thread's part of the heap, including its garbage. Each of its buffers takes a fraction. */
    public static long slotBytes() {
        return Runtime.getRuntime().maxMemory() / SLOTS.get();
    }
}
