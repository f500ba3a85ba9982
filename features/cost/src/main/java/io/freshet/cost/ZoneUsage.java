// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one broker's zone metrics have counted. Brokers exchange it as JSON.
 *
 * @param proxiedIn record bytes that it received for leaders in other zones
 * @param proxiedOut record bytes that it served for leaders in other zones
 * @param writes object store requests of zone routing that write; they are part of {@link BrokerUsage#writes}
 * @param reads likewise for {@link BrokerUsage#reads}
 */
public record ZoneUsage(
        boolean isRouting,
        List<Crossing> crossings,
        long proxiedIn,
        long proxiedOut,
        long writes,
        long reads,
        List<Client> clientsWithoutZone) {
    /** The labels of {@code freshet_zone_bytes_total}. */
    public record Path(String kind, String from, String to) {
        boolean isUnknown() {
            return from.equals("unknown") || to.equals("unknown");
        }
    }

    /** The record bytes on one path. */
    public record Crossing(Path path, long bytes) {}

    /** The totals since the broker started. */
    static ZoneUsage of(MeterRegistry meters, List<Client> clientsWithoutZone) {
        Gauge routing = meters.find("freshet.zone.routing.enabled").gauge();
        return new ZoneUsage(
                routing != null && routing.value() > 0,
                meters.find("freshet.zone.bytes").counters().stream()
                        .map(counter -> new Crossing(
                                new Path(tag(counter, "kind"), tag(counter, "from"), tag(counter, "to")),
                                (long) counter.count()))
                        .toList(),
                sum(meters, "freshet.zone.proxied.bytes", "kind", "produce"),
                sum(meters, "freshet.zone.proxied.bytes", "kind", "fetch"),
                sum(meters, "freshet.zone.store.writes"),
                sum(meters, "freshet.zone.store.reads") - sum(meters, "freshet.zone.store.reads", "kind", "wal"),
                clientsWithoutZone);
    }

    private static String tag(Counter counter, String name) {
        return String.valueOf(counter.getId().getTag(name));
    }

    private static long sum(MeterRegistry meters, String name, String... tags) {
        return (long) meters.find(name).tags(tags).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    /** What was counted after {@code earlier}. */
    ZoneUsage minus(ZoneUsage earlier) {
        Map<Path, Long> before = new HashMap<>();
        earlier.crossings.forEach(crossing -> before.put(crossing.path, crossing.bytes));
        return new ZoneUsage(
                isRouting,
                crossings.stream()
                        .map(now -> new Crossing(now.path, now.bytes - before.getOrDefault(now.path, 0L)))
                        .filter(crossing -> crossing.bytes > 0)
                        .toList(),
                proxiedIn - earlier.proxiedIn,
                proxiedOut - earlier.proxiedOut,
                writes - earlier.writes,
                reads - earlier.reads,
                clientsWithoutZone);
    }

    long bytesOf(String kind) {
        return crossings.stream()
                .filter(crossing -> crossing.path.kind.equals(kind))
                .mapToLong(Crossing::bytes)
                .sum();
    }
}
