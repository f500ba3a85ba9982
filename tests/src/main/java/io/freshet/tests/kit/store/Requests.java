// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import io.freshet.objectstore.ListPrices;
import io.freshet.tests.kit.store.StoreRequest.Kind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the counters of a {@link Store}.
 *
 * @param recentReads the latest GET and HEAD requests for data objects
 */
public record Requests(List<Line> lines, List<TimedRead> recentReads) {
    /** The requests of one kind under one prefix, including rejected ones. The bytes are those of the bodies. */
    public record Line(
            String prefix,
            Kind kind,
            long requests,
            long rejected,
            long requestBytes,
            long responseBytes,
            double p50Ms,
            double p99Ms) {
        public long bytes() {
            return requestBytes + responseBytes;
        }

        private double dollars(ListPrices prices) {
            double thousand = kind.isRead() ? prices.thousandReads() : prices.thousandWrites();
            return requests * thousand / 1000
                    + (requestBytes * prices.writtenGb() + responseBytes * prices.readGb()) / (1 << 30);
        }
    }

    /** The times are those of {@link System#nanoTime}. */
    public record TimedRead(long beginNanos, long endNanos, long bytes) {}

    public long count(String prefix, Kind... kinds) {
        return select(prefix, kinds).mapToLong(Line::requests).sum();
    }

    public long bytes(String prefix, Kind... kinds) {
        return select(prefix, kinds).mapToLong(Line::bytes).sum();
    }

    public Line line(String prefix, Kind kind) {
        return select(prefix, kind).findFirst().orElse(new Line(prefix, kind, 0, 0, 0, 0, 0, 0));
    }

    /** The price of the requests and of their transferred bytes. */
    public double dollars(String prefix, ListPrices prices) {
        return select(prefix, Kind.values())
                .filter(line -> line.kind != Kind.DELETE)
                .mapToDouble(line -> line.dollars(prices))
                .sum();
    }

    private Stream<Line> select(String prefix, Kind... kinds) {
        return lines.stream()
                .filter(line -> line.prefix.equals(prefix) && List.of(kinds).contains(line.kind));
    }

    public String text() {
        Stream<String> parts = lines.stream()
                .map(line -> line.prefix + " " + line.kind + " " + line.requests
                        + (line.rejected > 0 ? " (" + line.rejected + " refused)" : ""));
        return lines.isEmpty() ? "none" : parts.collect(Collectors.joining(", "));
    }
}
