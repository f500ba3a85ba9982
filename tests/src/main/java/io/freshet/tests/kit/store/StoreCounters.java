// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** Requests to a store by prefix and kind, and how long they took. Safe for use by many threads. */
final class StoreCounters {
    private static final int MAX_RECENT_READS = 256;

    private static final class Count {
        private long rejected;
        private long requestBytes;
        private long responseBytes;
        private final Histogram micros = new Histogram(3);
    }

    private final Map<StoreRequest, Count> counts =
            new TreeMap<>(Comparator.comparing(StoreRequest::prefix).thenComparing(StoreRequest::kind));
    private final Deque<Requests.TimedRead> recentReads = new ArrayDeque<>();

    synchronized void add(StoreRequest request, long requestBytes, long responseBytes, long beganNanos, int status) {
        long now = System.nanoTime();
        Count count = counts.computeIfAbsent(request, key -> new Count());
        count.rejected += status / 100 == 2 || status == 404 ? 0 : 1;
        count.requestBytes += requestBytes;
        count.responseBytes += responseBytes;
        count.micros.recordValue((now - beganNanos) / 1000);
        if (request.kind().isRead() && request.prefix().equals("data")) {
            recentReads.addLast(new Requests.TimedRead(beganNanos, now, responseBytes));
            if (recentReads.size() > MAX_RECENT_READS) {
                recentReads.removeFirst();
            }
        }
    }

    synchronized void reset() {
        counts.clear();
        recentReads.clear();
    }

    synchronized Requests snapshot() {
        List<Requests.Line> lines = new ArrayList<>();
        counts.forEach((request, count) -> lines.add(new Requests.Line(
                request.prefix(),
                request.kind(),
                count.micros.getTotalCount(),
                count.rejected,
                count.requestBytes,
                count.responseBytes,
                count.micros.getValueAtPercentile(50) / 1000.0,
                count.micros.getValueAtPercentile(99) / 1000.0)));
        return new Requests(lines, List.copyOf(recentReads));
    }
}
