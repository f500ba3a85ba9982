// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a leader resigns because of its disk, for which every commit and every lease waits. Its syncs must be slow, and much slower
 * than those of other voters that form a majority without it. Neither a quorum of slow disks nor a paused process meets that condition.
 * Raft's thread.
 */
final class SlowLeader {
    private static final int SLOWER_FACTOR = 4;

    /** Two syncs that are slow enough to endanger a lease, or a dozen of 100 ms. */
    private static final long RESIGN_NS = TimeUnit.MILLISECONDS.toNanos(1_200);

    private final int nodeId;
    private final SyncWatch disk;
    private final FollowerLatencies followers;
    private SlowTime slower = new SlowTime(RESIGN_NS);
    private int leaderEpoch = -1;
    private boolean wasSlower;

    SlowLeader(int nodeId, SyncWatch disk, FollowerLatencies followers) {
        this.nodeId = nodeId;
        this.disk = disk;
        this.followers = followers;
    }

    /** Notes a sync of this node as the leader of {@code epoch}, and returns whether it should resign. */
    boolean onLeaderSync(int epoch, long syncNs, Set<Integer> voterIds) {
        if (epoch != leaderEpoch) {
            leaderEpoch = epoch;
            slower = new SlowTime(RESIGN_NS);
        }
        boolean isSlower = syncNs >= SyncWatch.SLOW_NS && hasFasterMajority(syncNs / SLOWER_FACTOR, voterIds);
        slower.add(syncNs, isSlower);
        wasSlower = isSlower || isUnfit();
        return slower.isExceeded();
    }

    void onFollowerSync() {
        wasSlower = isUnfit();
    }

    private boolean hasFasterMajority(long limitNs, Set<Integer> voterIds) {
        long faster = voterIds.stream()
                .filter(id -> id != nodeId && followers.latencyNs(id) <= limitNs)
                .count();
        return faster > voterIds.size() / 2;
    }

    /** Whether this node was slower than a majority when it led, and its disk has not recovered since. */
    boolean isUnfit() {
        return wasSlower && !disk.hasRecovered();
    }
}
