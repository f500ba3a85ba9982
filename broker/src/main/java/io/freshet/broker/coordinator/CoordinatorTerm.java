// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.partition.PartitionLog;

/** The time from a coordinator's election for a partition to its resignation. Safe for use by many threads. */
final class CoordinatorTerm {
    private final PartitionLog log;
    private boolean isOver;
    private volatile boolean isLoading = true;

    CoordinatorTerm(PartitionLog log) {
        this.log = log;
    }

    PartitionLog log() {
        return log;
    }

    boolean isLoading() {
        return isLoading;
    }

    void endLoading() {
        isLoading = false;
    }

    synchronized boolean isOver() {
        return isOver;
    }

    synchronized void end() {
        isOver = true;
    }

    /** The term does not end while {@code action} runs, which must not block. */
    synchronized void unlessOver(Runnable action) {
        if (!isOver) {
            action.run();
        }
    }
}
