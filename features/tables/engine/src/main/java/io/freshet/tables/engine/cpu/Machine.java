// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import java.time.Duration;

/** The CPUs that a process may use: those of the machine, or the quota of its container. */
interface Machine {
    /** A quota is rounded up. */
    int cpus();

    /** The fraction of the CPUs that was in use since the previous call; negative or NaN if unknown. */
    double load();

    /** The CPU time of the calling thread. */
    long threadNanos();

    /** Pauses the calling thread. */
    void pause(Duration time);
}
