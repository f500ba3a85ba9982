// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Requests;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import io.freshet.tests.kit.store.StoreRequest;
import io.freshet.tests.nemesis.AdminFaults;
import io.freshet.tests.nemesis.ZoneCounters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Measures the latency and the store requests that zone readers and relays add, on three brokers in three zones with simulated S3 latency.
 * Started by {@code tests/bench/zones.sh}.
 */
public final class ZonesBench {
    private static final double GIB = 1 << 30;
    private static final double DOLLARS_PER_WRITE = 5e-6;
    private static final double DOLLARS_PER_READ = 0.4e-6;
    private static final double DOLLARS_PER_CROSSED_BYTE = 0.02e-9;
    private static final int WARM_UP_SECONDS = 8;

    private ZonesBench() {}

    /** Arguments: distribution, directory for data, seconds of a phase, and the phases as ROUTING:MIB_PER_SECOND. */
    public static void main(String[] arguments) throws Exception {
        Path work = Files.createDirectories(Path.of(arguments[1]));
        try (Store store = Store.forkForBenchmark(work.resolve("s3")).latency(StoreLatency.likeS3(1));
                Cluster cluster = Cluster.of(work.resolve("cluster"), ZoneLoad.ZONES)
                        .distribution(Path.of(arguments[0]))
                        .settings(Map.of(
                                "storage.uri",
                                store.uri(),
                                "wal.lane",
                                "s3",
                                "balance.enabled",
                                "false",
                                "broker.session.timeout.ms",
                                "30000"))
                        .environment(Store.CREDENTIALS)
                        .nodeSettings(node -> Map.of("broker.rack", ZoneLoad.rack(node.id())))
                        .start()) {
            createTopic(cluster);
            for (String phase : List.of(arguments).subList(3, arguments.length)) {
                String[] parts = phase.split(":", 2);
                AdminFaults.setRouting(cluster, parts[0]);
                try (ZoneLoad load = new ZoneLoad(cluster.bootstrap(), Double.parseDouble(parts[1]))) {
                    TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
                    measure(phase, load, cluster, store, Integer.parseInt(arguments[2]));
                }
            }
            Incidents.takeExcept().forEach(System.out::println);
        }
    }

    private static void createTopic(Cluster cluster) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < ZoneLoad.PARTITIONS; partition++) {
            replicas.put(partition, List.of(ZoneLoad.leader(partition)));
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(ZoneLoad.TOPIC, replicas)))
                    .all()
                    .get();
        }
    }

    private static void measure(String phase, ZoneLoad load, Cluster cluster, Store store, int seconds)
            throws Exception {
        ZoneCounters before = ZoneCounters.of(cluster);
        store.resetRequests();
        load.reset();
        double cpuBefore = MachineCpu.allSeconds();
        TimeUnit.SECONDS.sleep(seconds);
        double cores = (MachineCpu.allSeconds() - cpuBefore) / seconds;
        double gib = load.acknowledgedBytes() / GIB;
        String latencies = load.latencies();
        Requests requests = store.requests();
        ZoneCounters bytes = ZoneCounters.of(cluster).since(before);
        System.out.printf(
                Locale.ROOT,
                "== %s: %.1f MiB/s per broker, %.2f cores busy%n%s",
                phase,
                gib * 1024 / seconds / ZoneLoad.ZONES,
                cores,
                latencies);
        double dollars = 0;
        for (Requests.Line line : requests.lines()) {
            dollars += line.requests() * price(line.kind());
            System.out.printf(
                    Locale.ROOT,
                    "  %-5s %-8s %6.0f per GiB, p50 %.0f ms%n",
                    line.prefix(),
                    line.kind(),
                    line.requests() / gib,
                    line.p50Ms());
        }
        System.out.printf(
                Locale.ROOT,
                "  per GiB written: requests $%.4f, %.3f GiB across zones $%.4f%n",
                dollars / gib,
                bytes.crossed() / GIB / gib,
                bytes.crossed() * DOLLARS_PER_CROSSED_BYTE / gib);
    }

    private static double price(StoreRequest.Kind kind) {
        return switch (kind) {
            case PUT, PART, BEGIN, COMPLETE, LIST -> DOLLARS_PER_WRITE;
            case GET, HEAD -> DOLLARS_PER_READ;
            case DELETE -> 0;
        };
    }
}
