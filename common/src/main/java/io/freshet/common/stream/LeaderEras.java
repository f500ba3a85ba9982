// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * Divides a partition's leader epochs into eras. The leader epoch increases by one with each new or restarted owner, and each owner needs
 * the records that the previous one acknowledged. An unclean election is the exception: it discards records stored only in a dead broker's
 * WAL and starts a new era, whose first epoch is a multiple of {@value #SIZE}. A WAL record and the partition's current leader epoch are
 * therefore enough to determine whether the record was discarded, regardless of where its WAL has been or whether anything was written
 * since. Clients and older nodes see ordinary leader epochs.
 *
 * <p>The upper half of an era is for partitions whose metadata was lost and rebuilt from a bucket. Their election history is unknown, so no
 * records count as discarded.
 */
public final class LeaderEras {
    /** Leader epochs of one era. */
    static final int SIZE = 1 << 21;

    private static final int HALF = SIZE / 2;
    private static final int LAST = Integer.MAX_VALUE / SIZE;

    private LeaderEras() {}

    /** Whether there is a {@link #next} one. */
    public static boolean hasNext(int leaderEpoch) {
        return leaderEpoch / SIZE < LAST;
    }

    /** The first leader epoch of the era that follows. */
    public static int next(int leaderEpoch) {
        if (!hasNext(leaderEpoch)) {
            throw new IllegalArgumentException(
                    "Leader epoch " + leaderEpoch + " is in the last era; there is no next era");
        }
        return (leaderEpoch / SIZE + 1) * SIZE;
    }

    /** Under {@code leaderEpoch}, records of epochs below the returned one are discarded if they are stored only in a broker's own WAL. */
    public static int firstValid(int leaderEpoch) {
        return leaderEpoch % SIZE < HALF ? leaderEpoch - leaderEpoch % SIZE : 0;
    }

    /** The leader epoch to continue with when {@code seen} is the highest known one and WALs may contain records of higher ones. */
    public static int afterLoss(int seen) {
        return hasNext(seen) ? next(seen) + HALF : Math.max(seen, LAST * SIZE + HALF);
    }
}
