// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.tables.engine.split.Writers;
import java.time.Duration;
import java.util.Map;

/** Determines the minimum number of writers that keep a table's lag target, from the throughput of earlier commits. Not thread-safe. */
public final class WriterCount {
    /** Until the table's own throughput is measured. */
    private static final double ASSUMED_OFFSETS_PER_SECOND = 50_000;

    /** A record can wait for two rounds, so a round may take half of the lag target. The rest is a margin. */
    private static final double SHARE_OF_LAG = 0.4;

    /** Less work is dominated by fixed costs. It neither shows a writer's throughput, nor gets faster with more writers. */
    private static final double MIN_SECONDS = 1;

    private static final long MIN_MEASURED_OFFSETS = 100;
    private static final long MIN_OFFSETS_PER_WRITER = 1_000;

    private final double roundSeconds;
    private final Limits limits;
    private double offsetsPerSecond = ASSUMED_OFFSETS_PER_SECOND;
    private double commitSeconds;

    /** The settings of a topic. */
    public record Limits(int min, int max) {}

    WriterCount(Duration lag, Limits limits) {
        this.roundSeconds = seconds(lag) * SHARE_OF_LAG;
        this.limits = limits;
    }

    /** How many writers the backlog would keep busy, as a fraction. It exceeds neither the maximum nor the number of partitions. */
    double demand(Map<Integer, Long> backlog) {
        double offsets =
                backlog.values().stream().mapToDouble(Long::doubleValue).sum();
        double seconds = Math.max(MIN_SECONDS, Math.max(roundSeconds - commitSeconds, roundSeconds / 2));
        return Math.min(offsets / Math.max(MIN_OFFSETS_PER_WRITER, offsetsPerSecond * seconds), maximum(backlog));
    }

    /** At least 1. */
    int wanted(Map<Integer, Long> backlog) {
        int needed = Math.max(limits.min, (int) Math.ceil(demand(backlog)));
        return Math.max(1, Math.min(needed, maximum(backlog)));
    }

    private int maximum(Map<Integer, Long> backlog) {
        return Math.min(limits.max, backlog.size());
    }

    void observe(Writers.Work work) {
        commitSeconds = (commitSeconds + seconds(work.committing())) / 2;
        double seconds = seconds(work.writing());
        double measured = work.offsets() / (Math.max(seconds, 0.001) * Math.max(1, work.writers()));
        boolean isRepresentative = seconds >= MIN_SECONDS && work.offsets() >= MIN_MEASURED_OFFSETS;
        offsetsPerSecond = isRepresentative ? measured : Math.max(offsetsPerSecond, measured);
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1000.0;
    }
}
