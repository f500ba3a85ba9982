// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import java.util.concurrent.TimeUnit;

/** Decides how long a relay collects messages. Time is an argument. Confined to the relay. */
final class RelayPacer {
    /** A PUT and a GET cost about as much as this many bytes between zones. */
    static final int MIN_OBJECT_BYTES = 256 << 10;
    /** An object of this size costs less than a tenth of the traffic that it saves. */
    static final int FULL_OBJECT_BYTES = 4 << 20;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    /** The requests of a burst are closer together than this. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Requests with the same number of records differ by a few bytes. */
    private static final double ALIKE = 63 / 64.0;
    /** After so many early batches and so much time, one batch waits again, because there may be more producers by now. */
    private static final int MEASURE_AFTER_BATCHES = 8;

    private static final long MEASURE_AFTER_NS = 2 * SECOND_NS;

    /** Decays with a time constant of one second, so it approximates bytes per second. */
    private double recentBytes;

    private long newestNs;
    private long openedNs;
    private long openBytes;
    /** The size of recent batches that waited for the whole linger time. */
    private double usualBytes = Double.MAX_VALUE;

    private long measuredNs;
    private int earlyBatches;

    RelayPacer(long nowNs) {
        this.newestNs = nowNs;
    }

    void added(long nowNs, int sizeBytes) {
        recentBytes = recentBytes * StrictMath.exp((double) (newestNs - nowNs) / SECOND_NS) + sizeBytes;
        newestNs = nowNs;
        if (openBytes == 0) {
            openedNs = nowNs;
        }
        openBytes += sizeBytes;
    }

    /**
     * When the open batch is due, unless something else happens first.
     *
     * @param mustStore whether even a small batch becomes an object
     * @param isNothingInFlight whether all earlier messages have their results
     */
    long dueNs(int lingerMs, boolean mustStore, boolean isNothingInFlight) {
        long lingerNs = TimeUnit.MILLISECONDS.toNanos(lingerMs);
        if (openBytes >= FULL_OBJECT_BYTES) {
            return openedNs;
        }
        if (!mustStore && recentBytes * lingerNs / SECOND_NS < MIN_OBJECT_BYTES) {
            return openedNs + Math.min(lingerNs, QUIET_NS); // waiting would not fill an object
        }
        boolean mustMeasure = earlyBatches >= MEASURE_AFTER_BATCHES && newestNs - measuredNs > MEASURE_AFTER_NS;
        if (isNothingInFlight && !mustMeasure && openBytes >= ALIKE * usualBytes) {
            // The producers have sent all that they send before they wait for responses.
            return openedNs + Math.min(lingerNs, newestNs - openedNs + QUIET_NS);
        }
        return openedNs + lingerNs;
    }

    /** The oldest {@code sizeBytes} of the open batch have left. */
    void closed(long nowNs, long sizeBytes, int lingerMs) {
        openBytes -= sizeBytes;
        if (nowNs - openedNs < TimeUnit.MILLISECONDS.toNanos(lingerMs)) {
            earlyBatches++;
            return;
        }
        usualBytes = usualBytes == Double.MAX_VALUE ? sizeBytes : Math.max(sizeBytes, (usualBytes + sizeBytes) / 2);
        measuredNs = nowNs;
        earlyBatches = 0;
    }
}
