// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

/**
 * A decaying histogram of tail request latency while no replay is running, used to measure the increase in the share of slow requests. A
 * request is slow if it exceeds the usual 99.5th percentile; a threshold below the 99th percentile would not show whether the slowest
 * requests became much slower. Pure. Not thread-safe.
 */
final class TailLatencyBaseline {
    /** A smaller sample is not meaningful. */
    static final int MIN_REQUESTS = 100;

    private static final double SLOW_SHARE = 0.005;
    private static final double MIN_ALLOWED_SHARE = 0.002;
    /** So many times the usual share may be slow. */
    private static final double TOLERATED = 1.2;

    private double count;
    private double[] above = new double[0];

    /** Takes {@code requests} for usual ones, and discards the share {@code forgotten} of the earlier ones. */
    void learn(CatchUpThrottle.TailRequests requests, double forgotten) {
        if (above.length != requests.bounds()) {
            above = new double[requests.bounds()];
            count = 0;
        }
        double kept = 1 - forgotten;
        count = count * kept + requests.count();
        for (int i = 0; i < above.length; i++) {
            above[i] = above[i] * kept + requests.above(i);
        }
    }

    void forget() {
        count = 0;
        above = new double[0];
    }

    boolean isKnown() {
        return count >= MIN_REQUESTS;
    }

    /** How many of {@code requests} are slow. */
    double slow(CatchUpThrottle.TailRequests requests, int minBound) {
        int bound = bound(minBound);
        return bound < requests.bounds() ? requests.above(bound) : 0;
    }

    /** How many of {@code requests} may be slow; more are too many. */
    double tolerated(CatchUpThrottle.TailRequests requests, int minBound) {
        int bound = bound(minBound);
        double usual = bound < above.length ? above[bound] / count : 0;
        return Math.max(MIN_ALLOWED_SHARE, TOLERATED * usual) * requests.count();
    }

    /** The number of the bound above which a request is slow. */
    int bound(int minBound) {
        int bound = Math.max(0, minBound);
        while (bound < above.length && above[bound] > SLOW_SHARE * count) {
            bound++;
        }
        return bound;
    }
}
