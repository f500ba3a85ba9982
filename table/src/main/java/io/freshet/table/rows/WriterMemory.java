// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.rows;

/** Divides the heap among the writers that run at the same time. The state is static because the heap belongs to the process. */
public final class WriterMemory {
    /** A command has one writer, but may also maintain or read the table. */
    private static final int MIN_SLOTS = 2;

    private static volatile int slots = MIN_SLOTS;

    private WriterMemory() {}

    /** Sets the number of writers, before the first one starts. */
    public static void divideAmong(int writers) {
        slots = Math.max(MIN_SLOTS, writers);
    }

    /** The part of the heap for one writer, including its garbage. Each of its buffers takes a fraction. */
    public static long slotBytes() {
        return Runtime.getRuntime().maxMemory() / slots;
    }
}
