// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.common.runtime.Scheduler;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one pass of a {@link PendingFetch} that did not complete at once. The records that a fetch has read keep their blocks in
 * the cache, and its other reads may be waiting for that memory. A fetch that has records therefore abandons its reads if none of them
 * completes for {@value #STALL_MS} ms. So does a fetch whose other partitions have received records meanwhile, which an outage of the
 * object store must not delay. Thread-safe.
 */
final class LateReads {
    static final int STALL_MS = 1_000;

    private final Scheduler scheduler;
    private final List<PartitionFetch> partitions;
    private final Set<PartitionFetch> reading = new HashSet<>();
    private final Runnable onAbandoned;

    /** Includes one for the pass itself, until {@link #endPass}. */
    private int outstanding = 1;

    private boolean hasProgressed;
    private boolean isAbandoned;
    private Scheduler.@Nullable Cancellable timer;

    LateReads(Scheduler scheduler, List<PartitionFetch> partitions, Runnable onAbandoned) {
        this.scheduler = scheduler;
        this.partitions = partitions;
        this.onAbandoned = onAbandoned;
    }

    synchronized void add(PartitionFetch partition) {
        reading.add(partition);
        outstanding++;
    }

    /** Passes the result of a read to its partition. Returns whether the pass is now complete. */
    boolean complete(
            PartitionFetch partition, @Nullable StreamRead read, @Nullable Throwable failure, boolean minOneBatch) {
        synchronized (this) {
            if (!isAbandoned) {
                partition.takeLate(read, failure, minOneBatch);
                reading.remove(partition);
                hasProgressed = true;
                return countDown();
            }
        }
        if (read != null) {
            read.release();
        }
        return false;
    }

    /** No more reads are added. Returns whether the pass is now complete. */
    synchronized boolean endPass() {
        boolean isComplete = countDown();
        if (!isComplete) {
            watch();
        }
        return isComplete;
    }

    private boolean countDown() {
        if (--outstanding == 0 && timer != null) {
            timer.cancel();
        }
        return outstanding == 0;
    }

    private void watch() {
        hasProgressed = false;
        timer = scheduler.schedule(STALL_MS, () -> {
            if (abandonIfStalled()) {
                onAbandoned.run();
            }
        });
    }

    private synchronized boolean abandonIfStalled() {
        if (outstanding == 0) {
            return false;
        }
        isAbandoned = !hasProgressed && partitions.stream().anyMatch(this::hasRecords);
        if (!isAbandoned) {
            watch();
        }
        return isAbandoned;
    }

    private boolean hasRecords(PartitionFetch partition) {
        return partition.sizeBytes() > 0 || (!reading.contains(partition) && partition.hasMore());
    }
}
