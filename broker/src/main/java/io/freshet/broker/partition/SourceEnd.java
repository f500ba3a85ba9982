// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** What the leader of a copied partition knows about the end of the source's log, which clients may have seen already. Thread-safe. */
public final class SourceEnd {
    /** Longer than the high watermark of a follower or of a new leader at the source can lag. */
    private static final long CONFIRMATION_NS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_AWAITED = 16;

    private final Clock clock;

    /** The offsets beyond the end that consumers wait for, and since when. */
    private final NavigableMap<Long, Long> awaitedNs = new TreeMap<>();

    private long offset = -1;
    private long reportedNs;

    SourceEnd(Clock clock) {
        this.clock = clock;
    }

    /** -1 until the source has reported one. */
    public synchronized long offset() {
        return offset;
    }

    public synchronized boolean mayExceed(long endOffset) {
        return offset < 0 || offset > endOffset;
    }

    /** The source has just reported this high watermark, or acknowledged the records below it. */
    public synchronized void reported(long endOffset) {
        if (endOffset < offset) {
            return;
        }
        offset = endOffset;
        reportedNs = clock.nanoTime();
        while (!awaitedNs.isEmpty() && awaitedNs.firstKey() <= offset) {
            awaitedNs.pollFirstEntry();
        }
    }

    /** The copy will never get more than it has, so consumers must not wait. */
    public synchronized void diverged(long logEndOffset) {
        offset = -1;
        reported(logEndOffset);
    }

    /** False only if the source still ends before {@code wanted} long after a consumer first asked for it. */
    public synchronized boolean mayReach(long wanted) {
        if (offset < 0 || wanted <= offset) {
            return true;
        }
        if (awaitedNs.size() >= MAX_AWAITED && !awaitedNs.containsKey(wanted)) {
            awaitedNs.pollLastEntry();
        }
        return reportedNs - awaitedNs.computeIfAbsent(wanted, key -> clock.nanoTime()) < CONFIRMATION_NS;
    }
}
