// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.runtime.Scheduler;
import java.util.concurrent.Executor;

/**
 * The threads of a metadata node; a simulation supplies its own. The executors throw RejectedExecutionException when they are full or
 * stopped.
 */
public interface NodeThreads {
    /** One thread, in order: the writer of the node's state. */
    Executor metadata();

    /** One thread, in order, on which snapshots are written. */
    Executor snapshots();

    /** One thread on which plans for balancing are made. */
    Executor planning();

    /** A single thread that serves state queries from other nodes. */
    Executor queries();

    /** For what is done again and again. */
    Scheduler ticks();

    /** Ends the ticks, before anything else is stopped. */
    void stopTicks();

    /** Waits for snapshots, plans and queries in progress. Their executors then reject new tasks. */
    void stopBackground();

    /** Waits for the tasks submitted to the metadata thread, which then rejects new tasks. */
    void stopMetadata();
}
