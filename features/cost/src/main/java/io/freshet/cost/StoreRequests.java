// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Requests to stores, grouped as they are billed.
 *
 * @param writes requests that write or list
 * @param free deletions and aborted uploads
 */
public record StoreRequests(long writes, long reads, long free, long writtenBytes, long readBytes) {
    static final StoreRequests NONE = new StoreRequests(0, 0, 0, 0, 0);

    private static final Set<String> READS = Set.of("read", "stat", "settle");
    private static final Set<String> FREE = Set.of("delete", "abort");

    static StoreRequests ofObjectStore(MeterRegistry meters) {
        return of(meters, "freshet.objectstore.requests", "freshet.objectstore.bytes", counter -> true);
    }

    /** @param isIncluded selects stores by their names */
    static StoreRequests ofWalStores(MeterRegistry meters, Predicate<String> isIncluded) {
        return of(
                meters,
                "freshet.wal.store.requests",
                "freshet.wal.store.bytes",
                counter -> isIncluded.test(String.valueOf(counter.getId().getTag("store"))));
    }

    private static StoreRequests of(MeterRegistry meters, String requests, String bytes, Predicate<Counter> filter) {
        Predicate<Counter> isRead = filter.and(counter -> READS.contains(operation(counter)));
        Predicate<Counter> isFree = filter.and(counter -> FREE.contains(operation(counter)));
        Predicate<Counter> isWrite = filter.and(isRead.or(isFree).negate());
        return new StoreRequests(
                sum(meters, requests, isWrite),
                sum(meters, requests, isRead),
                sum(meters, requests, isFree),
                sum(meters, bytes, isWrite),
                sum(meters, bytes, isRead));
    }

    private static String operation(Counter counter) {
        return String.valueOf(counter.getId().getTag("op"));
    }

    private static long sum(MeterRegistry meters, String name, Predicate<Counter> filter) {
        return (long) meters.find(name).counters().stream()
                .filter(filter)
                .mapToDouble(Counter::count)
                .sum();
    }

    StoreRequests plus(StoreRequests other) {
        return new StoreRequests(
                writes + other.writes,
                reads + other.reads,
                free + other.free,
                writtenBytes + other.writtenBytes,
                readBytes + other.readBytes);
    }

    StoreRequests minus(StoreRequests other) {
        return new StoreRequests(
                writes - other.writes,
                reads - other.reads,
                free - other.free,
                writtenBytes - other.writtenBytes,
                readBytes - other.readBytes);
    }
}
