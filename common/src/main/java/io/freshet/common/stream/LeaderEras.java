// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * Eras of a partition's leader epochs. A leader epoch grows by one with each owner and each restart of an owner; the next owner needs what
 * the one before acknowledged. An unclean election breaks with that: it gives up what only a dead broker's WAL holds, and begins a new era,
 * of which the first epoch is a multiple of {@value #SIZE}. So a WAL record and the partition's present leader epoch say by themselves
 * whether the record was given up, wherever its WAL has been meanwhile and whether or not anything was written since. To clients and
 * to older nodes these are leader epochs like any others.
 *
 * <p>The upper half of an era is for partitions whose metadata was lost and built again from a bucket: nobody knows then which elections there
 * were, so nothing counts as given up.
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

    /** Under {@code leaderEpoch}, records of epochs below this one that only a broker's own WAL holds are given up. */
    public static int firstValid(int leaderEpoch) {
        return leaderEpoch % SIZE < HALF ? leaderEpoch - leaderEpoch % SIZE : 0;
    }

    /** A leader epoch to go on with when {@code seen} is the greatest that is known, and WALs may hold records of greater ones. */
    public static int afterLoss(int seen) {
        return hasNext(seen) ? next(seen) + HALF : Math.max(seen, LAST * SIZE + HALF);
    }
}
