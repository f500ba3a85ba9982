// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.TimeUnit;

/** Measures how long the Raft thread waits for the disk. Thread-safe; no lock is held during a write. */
final class SyncWatch {
    /** A healthy disk needs a few milliseconds, and a rotating one a few tens. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(80);

    /** How long a disk is slow, or one write hangs, before it is reported. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);

    /** An idle log has no syncs that could show a recovery. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final SlowTime slow = new SlowTime(REPORT_NS);
    private boolean isWriting;
    private long beganNs;
    private long slowSyncNs;
    private long slowAtNs;

    SyncWatch(Clock clock) {
        this.clock = clock;
    }

    /** The Raft thread begins a write. */
    synchronized void begin() {
        isWriting = true;
        beganNs = clock.nanoTime();
    }

    /** The write has ended. Returns its duration. */
    synchronized long end() {
        isWriting = false;
        return clock.nanoTime() - beganNs;
    }

    synchronized void onSync(long durationNs) {
        slow.add(durationNs, durationNs >= SLOW_NS);
        if (durationNs >= SLOW_NS) {
            slowSyncNs = durationNs;
            slowAtNs = clock.nanoTime();
        }
    }

    /** Whether fast syncs have made up for all slow ones. */
    synchronized boolean hasRecovered() {
        return slow.isZero();
    }

    /** See {@link MetadataLog#slowSyncMs}. */
    synchronized long slowSyncMs() {
        long nowNs = clock.nanoTime();
        if (isWriting && nowNs - beganNs >= REPORT_NS) {
            return TimeUnit.NANOSECONDS.toMillis(nowNs - beganNs);
        }
        return slow.isExceeded() && nowNs - slowAtNs < FORGET_NS ? TimeUnit.NANOSECONDS.toMillis(slowSyncNs) : 0;
    }
}
