// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Counts acknowledgements, and measures when each partition of a topic first accepted a write after a mark. Thread-safe. */
public final class Acknowledgements {
    private final Map<Integer, Long> firstNanos = new HashMap<>();
    private final Histogram latencyMicros = new Histogram(2);
    private long markNanos = System.nanoTime();
    private long count;

    Acknowledgements() {}

    synchronized void add(int partition, long sentNanos) {
        count++;
        if (sentNanos - markNanos >= 0) {
            long nowNanos = System.nanoTime();
            firstNanos.putIfAbsent(partition, nowNanos);
            latencyMicros.recordValue((nowNanos - sentNanos) / 1000);
        }
    }

    /** The total, regardless of marks. */
    public synchronized long count() {
        return count;
    }

    /** Measures only the records that are sent from now on. Returns the current {@link System#nanoTime}. */
    public synchronized long mark() {
        firstNanos.clear();
        latencyMicros.reset();
        markNanos = System.nanoTime();
        return markNanos;
    }

    public synchronized boolean isSeen(int partition) {
        return firstNanos.containsKey(partition);
    }

    /** Waits until each partition has accepted a write. */
    public void awaitAll(Collection<Integer> partitions) {
        if (!Workload.await(() -> partitions.stream().allMatch(this::isSeen))) {
            throw new AssertionError("No write was acknowledged in partitions "
                    + partitions.stream().filter(each -> !isSeen(each)).toList());
        }
    }

    /** The time until the last of the partitions accepted a write. */
    public long worstMs(Collection<Integer> partitions, long sinceNanos) {
        return partitions.stream().mapToLong(each -> ms(each, sinceNanos)).max().orElse(0);
    }

    /** The time until the first of the partitions accepted a write. */
    public long bestMs(Collection<Integer> partitions, long sinceNanos) {
        return partitions.stream().mapToLong(each -> ms(each, sinceNanos)).min().orElse(0);
    }

    private synchronized long ms(int partition, long sinceNanos) {
        return (firstNanos.getOrDefault(partition, System.nanoTime()) - sinceNanos) / 1_000_000;
    }

    public synchronized String latencies() {
        return "p50 %.1f ms, p99 %.1f ms, max %.1f ms"
                .formatted(
                        latencyMicros.getValueAtPercentile(50) / 1e3,
                        latencyMicros.getValueAtPercentile(99) / 1e3,
                        latencyMicros.getMaxValue() / 1e3);
    }
}
