// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.config.WalKeys;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreAddress;
import io.freshet.wal.slot.S3WalConfig.Batching;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads the meters of the S3 WAL, or of the express or replicated WAL.
 *
 * @param storeCount 0 if the slots are in the cluster's object store, or on the nodes' disks
 * @param isOwnStore selects the names of the WAL stores whose requests count for this lane
 */
record LaneMeter(String lane, Batching batching, int storeCount, boolean isSingleZone, Predicate<String> isOwnStore) {
    /** Totals of one lane. {@code puts} counts every copy of a slot, and {@code slotBytes} only one. */
    record Counts(StoreRequests requests, long puts, long slots, long slotBytes) {
        Counts minus(Counts other) {
            return new Counts(
                    requests.minus(other.requests),
                    puts - other.puts,
                    slots - other.slots,
                    slotBytes - other.slotBytes);
        }
    }

    static LaneMeter express(Batching batching, List<String> uris) {
        List<String> names =
                uris.stream().map(ObjectStores::address).map(StoreAddress::name).toList();
        return new LaneMeter(WalKeys.EXPRESS, batching, uris.size(), true, names::contains);
    }

    /** It also counts the requests to stores that only other brokers have configured. */
    static LaneMeter s3(Batching batching, List<String> uris, LaneMeter express) {
        boolean isSingleZone = uris.stream().map(ObjectStores::address).anyMatch(StoreAddress::isDirectoryBucket);
        return new LaneMeter(WalKeys.S3, batching, uris.size(), isSingleZone, express.isOwnStore.negate());
    }

    Counts read(MeterRegistry meters) {
        DistributionSummary slots = meters.find("freshet.wal." + lane + ".slot").summary();
        return new Counts(
                StoreRequests.ofWalStores(meters, isOwnStore),
                count(meters, "puts"),
                slots == null ? 0 : slots.count(),
                count(meters, "bytes"));
    }

    private long count(MeterRegistry meters, String name) {
        Counter counter = meters.find("freshet.wal." + lane + "." + name).counter();
        return counter == null ? 0 : (long) counter.count();
    }

    /** The PUT requests that the same bytes would have needed if every slot had been full. */
    long fullPuts(Counts counts) {
        long slots = (counts.slotBytes + batching.maxBytes() - 1) / batching.maxBytes();
        return Math.min(counts.puts, slots * Math.max(1, storeCount));
    }

    WalUsage use(Counts counts, List<String> topics) {
        long agedWrites = storeCount == 0 ? 0 : counts.puts - fullPuts(counts);
        return new WalUsage(lane, isSingleZone, counts.requests, agedWrites, batching.maxAgeMs(), topics, 0);
    }
}
