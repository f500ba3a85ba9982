// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers how quickly each store of express WALs delivers slots to this broker. Guarded by the reader's lock. */
final class StoreSpeeds {
    /** Every n-th load also reads from another store, so that a store that has recovered is used again. */
    static final int PROBE_PERIOD = 64;

    private static final double MAX_SAMPLE_MS = 1_000;
    private static final double SAMPLE_WEIGHT = 0.25;
    private static final long MIN_HEDGE_MS = 25;
    private static final long MAX_HEDGE_MS = 250;
    private static final long SLOW_BYTES_PER_MS = 50_000;

    private final Map<String, Speed> byUri = new HashMap<>();
    private long loads;

    private static final class Speed {
        /** 0 until the first sample, so that every store is measured. */
        private double latencyMs;

        private long lastLoad;
        private int readsInFlight;
        private boolean isOverdue;
    }

    private Speed of(String uri) {
        return byUri.computeIfAbsent(uri, unknown -> new Speed());
    }

    List<String> fastestFirst(List<String> uris) {
        return uris.stream()
                .sorted(Comparator.comparingDouble(uri -> of(uri).latencyMs))
                .toList();
    }

    /** Counts a load, and returns one of {@code others} if this load should measure it. A store that hangs gets one probe at a time. */
    Optional<String> probe(List<String> others) {
        return ++loads % PROBE_PERIOD != 0
                ? Optional.empty()
                : others.stream()
                        .filter(uri -> of(uri).readsInFlight == 0)
                        .min(Comparator.comparingLong(uri -> of(uri).lastLoad));
    }

    /**
     * The time after which a read from this store counts as slow.
     *
     * @param isInZone whether it is the replica in this zone, so that a read from any other store costs more
     */
    long hedgeDelayMs(String uri, boolean isInZone, int sizeBytes) {
        long usualMs = isInZone ? MAX_HEDGE_MS : (long) (3 * of(uri).latencyMs);
        return Math.max(MIN_HEDGE_MS, Math.min(MAX_HEDGE_MS, usualMs)) + sizeBytes / SLOW_BYTES_PER_MS;
    }

    void started(String uri) {
        of(uri).readsInFlight++;
        of(uri).lastLoad = loads;
    }

    void becameSlow(String uri) {
        of(uri).isOverdue = of(uri).readsInFlight > 0;
    }

    /** Whether a read is slow, and the store has not responded since. */
    boolean isOverdue(String uri) {
        return of(uri).isOverdue;
    }

    void ended(String uri) {
        of(uri).readsInFlight--;
        of(uri).isOverdue = false;
    }

    void sample(String uri, double latencyMs) {
        Speed speed = of(uri);
        double sample = Math.min(MAX_SAMPLE_MS, latencyMs);
        speed.latencyMs = speed.latencyMs == 0 ? sample : speed.latencyMs + SAMPLE_WEIGHT * (sample - speed.latencyMs);
    }
}
