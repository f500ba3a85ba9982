// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Measures the syncs of a replica, and detects a disk that lacks IOPS or throughput. With group commit, even a light load keeps a healthy
 * disk busy, and owners avoid a slow one for up to a minute at a time. So the evidence is not the utilization, but syncs that are slow and follow
 * each other without a pause. Only the replica's thread calls {@link #synced}; any thread may read.
 */
public final class DiskLoad {
    private static final long MIN_WINDOW_NS = TimeUnit.SECONDS.toNanos(5);
    /** A window is extended until it has enough syncs, or reaches this length. */
    private static final long MAX_WINDOW_NS = TimeUnit.MINUTES.toNanos(10);
    /** Longer than owners avoid a slow disk. */
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(2);

    private static final int ENOUGH_SYNCS = 20;
    private static final long ENOUGH_SYNC_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Cloud volumes count up to this much as one operation. */
    private static final long OPERATION_BYTES = 256 << 10;

    private final Clock clock;
    private final AtomicLong syncs = new AtomicLong();
    private final AtomicLong syncNs = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    private @Nullable Window window;
    private boolean wasLimited;
    private volatile long previousEndNs;
    private volatile @Nullable DiskShortage shortage;

    private static final class Window {
        private final long startNs;
        private final long startCpuWaitNs;
        private int syncs;
        private long syncNs;
        private long bytes;
        private int stalled;
        private long stalledNs;
        // The syncs that began right after the previous one.
        private int queued;
        private int queuedSlow;

        Window(long startNs, long startCpuWaitNs) {
            this.startNs = startNs;
            this.startCpuWaitNs = startCpuWaitNs;
        }
    }

    DiskLoad(Clock clock) {
        this.clock = clock;
        this.previousEndNs = clock.nanoTime();
    }

    /** Records a group whose write and sync have just ended. */
    void synced(long sizeBytes, long tookNs) {
        syncs.incrementAndGet();
        syncNs.addAndGet(tookNs);
        writtenBytes.addAndGet(sizeBytes);
        long nowNs = clock.nanoTime();
        long pauseNs = nowNs - tookNs - previousEndNs;
        if (window == null || pauseNs >= IDLE_NS) {
            window = new Window(nowNs - tookNs, clock.threadCpuWaitNs());
            wasLimited = false;
            shortage = null;
        }
        previousEndNs = nowNs;
        Window open = window;
        open.syncs++;
        open.syncNs += tookNs;
        open.bytes += sizeBytes;
        if (tookNs >= STALL_NS) {
            open.stalled++;
            open.stalledNs += tookNs;
        }
        if (pauseNs <= tookNs / 2) {
            open.queued++;
            open.queuedSlow += tookNs >= SLOW_NS || sizeBytes >= LocalReplica.MAX_GROUP_BYTES ? 1 : 0;
        }
        boolean isEnough = open.syncs >= ENOUGH_SYNCS || open.syncNs >= ENOUGH_SYNC_NS;
        if (nowNs - open.startNs >= (isEnough ? MIN_WINDOW_NS : MAX_WINDOW_NS)) {
            Window next = new Window(nowNs, clock.threadCpuWaitNs());
            boolean isLimited = isEnough && isLimited(open, next);
            // A single window may have met a short disturbance.
            shortage = isLimited && wasLimited ? shortageOf(open) : null;
            wasLimited = isLimited;
            window = next;
        }
    }

    private static boolean isLimited(Window ended, Window next) {
        // A thread that waits for a core measures slow syncs on any disk.
        if (next.startCpuWaitNs - ended.startCpuWaitNs >= ended.syncNs / 2) {
            return false;
        }
        boolean areMostSlow = 3 * ended.queued >= ended.syncs && 3 * ended.queuedSlow >= 2 * ended.queued;
        boolean areMostStalled = 3 * ended.stalled >= 2 * ended.syncs;
        // Some limits let a burst of syncs pass, and then stall one.
        return areMostSlow || areMostStalled || ended.stalledNs >= 0.7 * (next.startNs - ended.startNs);
    }

    private static DiskShortage shortageOf(Window ended) {
        long syncBytes = ended.bytes / ended.syncs;
        return new DiskShortage(
                syncBytes >= OPERATION_BYTES ? DiskShortage.Resource.THROUGHPUT : DiskShortage.Resource.IOPS,
                TimeUnit.NANOSECONDS.toMicros(ended.syncNs / ended.syncs),
                syncBytes);
    }

    /** Present until the disk keeps up again, or is idle. */
    public Optional<DiskShortage> shortage() {
        return clock.nanoTime() - previousEndNs < IDLE_NS ? Optional.ofNullable(shortage) : Optional.empty();
    }

    public long syncs() {
        return syncs.get();
    }

    /** The total time of all writes and their syncs. */
    public long syncNs() {
        return syncNs.get();
    }

    public long writtenBytes() {
        return writtenBytes.get();
    }
}
