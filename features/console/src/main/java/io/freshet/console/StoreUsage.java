// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.wal.slot.StoreStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Reads from a broker's meters how it uses storage. */
record StoreUsage(MeterRegistry meters, List<StoreStatus> expressStores) {
    NodeReports.Store read() {
        return new NodeReports.Store(
                requests(),
                lanes(),
                count("freshet.storage.upload.bytes"),
                count("freshet.storage.upload.objects"),
                count("freshet.blockcache.hits", Tag.of("tier", "memory")),
                count("freshet.blockcache.hits", Tag.of("tier", "disk")),
                count("freshet.blockcache.loads"),
                (long) gauge("freshet.blockcache.bytes"),
                (long) gauge("freshet.storage.tail.bytes"),
                (long) gauge("freshet.storage.tail.limit.bytes"),
                count("freshet.storage.orphans.deleted"),
                expressStores.stream().map(this::walStore).toList());
    }

    private NodeReports.WalStore walStore(StoreStatus status) {
        String name = WalStore.isReplica(status.uri())
                ? status.uri()
                : ObjectStores.address(status.uri()).name();
        Timer puts = meters.find("freshet.wal.store.latency")
                .tags("store", name, "op", "create")
                .timer();
        return new NodeReports.WalStore(
                name,
                status.problem(),
                count("freshet.wal.store.requests", Tag.of("store", name)),
                puts == null ? 0 : puts.mean(TimeUnit.MILLISECONDS));
    }

    private List<NodeReports.Requests> requests() {
        Set<String> operations = new TreeSet<>();
        for (Counter counter : meters.find("freshet.objectstore.requests").counters()) {
            operations.add(String.valueOf(counter.getId().getTag("op")));
        }
        List<NodeReports.Requests> found = new ArrayList<>();
        for (String operation : operations) {
            Tag tag = Tag.of("op", operation);
            long all = count("freshet.objectstore.requests", tag);
            long fine = count("freshet.objectstore.requests", tag, Tag.of("outcome", "ok"));
            Timer latency = meters.find("freshet.objectstore.latency")
                    .tags(List.of(tag))
                    .timer();
            found.add(new NodeReports.Requests(
                    operation,
                    all,
                    all - fine,
                    count("freshet.objectstore.bytes", tag),
                    latency == null ? 0 : latency.mean(TimeUnit.MILLISECONDS)));
        }
        return found;
    }

    private List<NodeReports.Lane> lanes() {
        List<NodeReports.Lane> lanes = new ArrayList<>();
        for (Gauge used : meters.find("freshet.storage.wal.used").gauges()) {
            String name = String.valueOf(used.getId().getTag("lane"));
            lanes.add(new NodeReports.Lane(
                    name, used.value(), gauge("freshet.storage.wal.failed", Tag.of("lane", name)) > 0));
        }
        return lanes;
    }

    private long count(String name, Tag... tags) {
        return (long) meters.find(name).tags(List.of(tags)).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    private double gauge(String name, Tag... tags) {
        Gauge gauge = meters.find(name).tags(List.of(tags)).gauge();
        return gauge == null || Double.isNaN(gauge.value()) ? 0 : gauge.value();
    }
}
