// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds a type of object store request that keeps failing on this broker. Thread-safe. */
final class StoreErrors {
    static final long SAMPLE_INTERVAL_MS = 2_000;

    private static final int WINDOW_INTERVALS = 8;
    /** After this many intervals with only successful requests, earlier failures no longer count. */
    private static final int RECOVERY_INTERVALS = 2;
    /** A few failures are normal, and are a large share of an idle broker's requests. */
    private static final int MIN_FAILURES = 5;

    private static final double MAX_SHARE = 0.1;
    private static final String DENIED = "denied";
    private static final Set<String> FAILURES = Set.of("unavailable", "throttled", "indeterminate", DENIED);

    private final MeterRegistry meters;
    private final List<Map<String, Counts>> samples = new ArrayList<>(List.of(Map.of()));

    /** @param isDenied whether the store has rejected requests, which is not an outage */
    record Rate(double share, boolean isDenied) {}

    private record Counts(double requests, double failed, double denied) {
        static final Counts NONE = new Counts(0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(requests + other.requests, failed + other.failed, denied + other.denied);
        }

        Counts minus(Counts other) {
            return new Counts(requests - other.requests, failed - other.failed, denied - other.denied);
        }
    }

    StoreErrors(MeterRegistry meters) {
        this.meters = meters;
    }

    synchronized void sample() {
        Map<String, Counts> totals = new HashMap<>();
        for (Counter counter : meters.find("freshet.objectstore.requests").counters()) {
            String outcome = String.valueOf(counter.getId().getTag("outcome"));
            double count = counter.count();
            totals.merge(
                    String.valueOf(counter.getId().getTag("op")),
                    new Counts(count, FAILURES.contains(outcome) ? count : 0, outcome.equals(DENIED) ? count : 0),
                    Counts::plus);
        }
        samples.add(0, totals);
        if (samples.size() > WINDOW_INTERVALS + 1) {
            samples.remove(samples.size() - 1);
        }
    }

    /** A denied type comes first, and then the one with the most errors. */
    synchronized Optional<Rate> worst() {
        return samples.get(0).keySet().stream()
                .filter(op -> !hasRecovered(op))
                .map(op -> between(op, WINDOW_INTERVALS, 0))
                .filter(counts -> counts.failed >= MIN_FAILURES && counts.failed > MAX_SHARE * counts.requests)
                .map(counts -> new Rate(counts.failed / counts.requests, counts.denied > 0))
                .max(Comparator.comparing(Rate::isDenied).thenComparing(Rate::share));
    }

    /** A pause is not enough, because retries back off. */
    private boolean hasRecovered(String op) {
        int clean = 0;
        while (clean < WINDOW_INTERVALS && between(op, clean + 1, clean).failed == 0) {
            clean++;
        }
        // The successful retries often share an interval with the last failures.
        Counts since = between(op, clean + 1, 0);
        return clean >= RECOVERY_INTERVALS && since.requests > since.failed;
    }

    private Counts between(String op, int olderAge, int newerAge) {
        return at(op, newerAge).minus(at(op, olderAge));
    }

    private Counts at(String op, int age) {
        return samples.get(Math.min(age, samples.size() - 1)).getOrDefault(op, Counts.NONE);
    }
}
