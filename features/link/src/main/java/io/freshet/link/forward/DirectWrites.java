// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import java.util.concurrent.TimeUnit;

/**
 * Finds the records of a partition at the source that this leader did not forward: every offset that no acknowledgment accounts for. A
 * record counts when it is found, so copied history and writes with an unknown outcome count too. Not thread-safe.
 */
final class DirectWrites {
    private final long sinceNs;
    private long accountedEndOffset;
    private boolean hasFound;
    private long foundAtNs;

    DirectWrites(long logEndOffset, long nowNs) {
        accountedEndOffset = logEndOffset;
        sinceNs = nowNs;
    }

    /** Call it in the order of the writes, one of which is in flight at a time. */
    void forwarded(long baseOffset, long endOffset, long nowNs) {
        copied(baseOffset, nowNs);
        accountedEndOffset = Math.max(accountedEndOffset, endOffset);
    }

    /** Call it only while no forwarded write is in flight, since the copy may overtake its acknowledgment. */
    void copied(long endOffset, long nowNs) {
        if (endOffset > accountedEndOffset) {
            accountedEndOffset = endOffset;
            hasFound = true;
            foundAtNs = nowNs;
        }
    }

    /** This cluster has ordered the records below {@code endOffset}. */
    void appendedLocally(long endOffset) {
        accountedEndOffset = endOffset;
    }

    /** -1 if none was found. */
    long foundAgoMs(long nowNs) {
        return hasFound ? TimeUnit.NANOSECONDS.toMillis(nowNs - foundAtNs) : -1;
    }

    long observedForMs(long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
    }
}
