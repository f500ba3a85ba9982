// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.meter;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts record bytes that cross zones, those that would have without zone routing, and the object store requests that replace them. A
 * series exists from its first count. Thread-safe; later counts take no lock.
 */
public final class ZoneBytes {
    private final MeterRegistry meters;
    private final Map<Path, Counter> crossed = new ConcurrentHashMap<>();
    private final Map<Kind, Counter> proxied = new ConcurrentHashMap<>();
    private final Map<Kind, Counter> storeReads = new ConcurrentHashMap<>();
    private final Map<Kind, Counter> storeWrites = new ConcurrentHashMap<>();

    /** Why bytes crossed, and who counts them. */
    public enum Kind {
        /** From a client to this broker. */
        PRODUCE,
        /** From this broker to a client. */
        FETCH,
        /** From this relay to an owner. */
        RELAY,
        /** From an owner, or a replica of its WAL, to this zone reader. */
        TAIL,
        /** Only for requests: from a store of a WAL, other than the cluster's object store, to this zone reader. */
        WAL
    }

    private record Path(Kind kind, String from, String to) {}

    public ZoneBytes(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Zones are those of registered brokers, or empty if unknown. Bytes within one zone are ignored. */
    public void crossed(Kind kind, String from, String to, long bytes) {
        if (bytes <= 0 || from.equals(to)) {
            return;
        }
        Path path = new Path(kind, from, to);
        Counter counter = crossed.get(path);
        if (counter == null) {
            counter = meters.counter("freshet.zone.bytes", "kind", label(kind), "from", label(from), "to", label(to));
            crossed.put(path, counter);
        }
        counter.increment((double) bytes);
    }

    /** As a proxy, this broker received ({@link Kind#PRODUCE}) or served ({@link Kind#FETCH}) bytes of another zone's partitions. */
    public void proxied(Kind kind, long bytes) {
        if (bytes > 0) {
            counter(proxied, kind, "freshet.zone.proxied.bytes").increment((double) bytes);
        }
    }

    /** This broker read a relay's object ({@link Kind#RELAY}) or a slot of another broker ({@link Kind#TAIL}, {@link Kind#WAL}). */
    public void storeRead(Kind kind) {
        counter(storeReads, kind, "freshet.zone.store.reads").increment();
    }

    /** This broker wrote an object as a relay. */
    public void storeWrite(Kind kind) {
        counter(storeWrites, kind, "freshet.zone.store.writes").increment();
    }

    private Counter counter(Map<Kind, Counter> counters, Kind kind, String name) {
        Counter counter = counters.get(kind);
        if (counter == null) {
            counter = meters.counter(name, "kind", label(kind));
            counters.put(kind, counter);
        }
        return counter;
    }

    private static String label(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static String label(String zone) {
        return zone.isEmpty() ? "unknown" : zone;
    }
}
