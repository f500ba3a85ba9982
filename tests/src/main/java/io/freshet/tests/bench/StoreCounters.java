// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** Requests to a store by prefix and kind, and how long they took. Safe for use by many threads. */
final class StoreCounters {
    private static final long MAX_MICROS = 600_000_000L;
    private static final int MAX_RECENT_READS = 256;

    private static final class Count {
        private long requests;
        private long rejected;
        private long bytes;
        private final Histogram micros = new Histogram(MAX_MICROS, 3);
    }

    private final Map<String, Count> counts = new TreeMap<>();
    private final Deque<StoreProcess.TimedRead> recentReads = new ArrayDeque<>();

    synchronized void add(StoreRequest request, long bytes, long tookNanos, boolean isRejected) {
        Count count = counts.computeIfAbsent(request.prefix() + " " + request.kind(), name -> new Count());
        count.requests++;
        count.rejected += isRejected ? 1 : 0;
        count.bytes += bytes;
        count.micros.recordValue(Math.min(MAX_MICROS, tookNanos / 1000));
        boolean isRead = request.kind() == StoreRequest.Kind.GET || request.kind() == StoreRequest.Kind.HEAD;
        if (isRead && request.prefix().equals("data")) {
            long now = System.nanoTime();
            recentReads.addLast(new StoreProcess.TimedRead(now - tookNanos, now, bytes));
            if (recentReads.size() > MAX_RECENT_READS) {
                recentReads.removeFirst();
            }
        }
    }

    /** A line for each of the latest reads of data objects: beginning, end and bytes. */
    synchronized String recentReadsText() {
        StringBuilder text = new StringBuilder();
        recentReads.forEach(read -> text.append(read.beginNanos() + " " + read.endNanos() + " " + read.bytes() + "\n"));
        return text.toString();
    }

    synchronized void reset() {
        counts.clear();
    }

    /** One line per counter: prefix, kind, requests, rejected requests, bytes, p50 and p99 in ms. */
    synchronized String text() {
        StringBuilder text = new StringBuilder();
        counts.forEach((name, count) -> text.append(String.format(
                Locale.ROOT,
                "%s %d %d %d %.2f %.2f%n",
                name,
                count.requests,
                count.rejected,
                count.bytes,
                count.micros.getValueAtPercentile(50) / 1000.0,
                count.micros.getValueAtPercentile(99) / 1000.0)));
        return text.toString();
    }
}
