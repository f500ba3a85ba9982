// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.common.stream.WalPlacement;
import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.ClusterPlan;
import io.freshet.tests.kit.cluster.FakeClocks;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import io.freshet.tests.workload.Workload;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * {@code bin/freshet-check}: works on a running cluster, or on one of its own that a nemesis disrupts, and judges what the clients
 * saw. Exit code 0: good, 1: anomalies, or something did not end well, 2: wrong arguments.
 */
public final class CheckerMain {
    private static final PrintStream OUT = System.out;

    private CheckerMain() {}

    /** The command line; {@code --check FILE} judges a history that was kept. */
    public static void main(String[] arguments) throws Exception {
        CheckerOptions options;
        try {
            options = CheckerOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + CheckerOptions.USAGE);
            System.exit(2);
            return;
        }
        boolean isOwn =
                options.text("check").isEmpty() && options.text("bootstrap").isEmpty();
        Abilities abilities = isOwn ? Abilities.of(options) : Abilities.NONE;
        if (!abilities.missing().isEmpty() && !options.kinds().isEmpty()) {
            abilities.missing().forEach(System.err::println);
            System.exit(2);
        }
        if (abilities.namespaces().isPresent() && !Enclosed.isEnclosed()) {
            List<String> same = new ArrayList<>(List.of(arguments));
            same.addAll(List.of("--seed", Long.toString(options.seed())));
            System.exit(Enclosed.run(abilities.namespaces().get(), CheckerMain.class.getName(), same));
        }
        if (Enclosed.isEnclosed()) {
            Enclosed.endWithParent();
        }
        System.exit(run(options, abilities) ? 0 : 1);
    }

    private static boolean run(CheckerOptions options, Abilities abilities) throws Exception {
        String kept = options.text("check");
        if (!kept.isEmpty()) {
            return evaluate(Path.of(kept), Map.of(), List.of());
        }
        OUT.println("seed " + options.seed());
        abilities.missing().forEach(reason -> OUT.println("NOT DONE: " + reason));
        return options.text("bootstrap").isEmpty() ? runOwn(options, abilities) : runOn(options);
    }

    private static Path historyFile(CheckerOptions options, Path directory) throws Exception {
        String given = options.text("history");
        Path file = given.isEmpty() ? directory.resolve("history.jsonl") : Path.of(given);
        OUT.println("history " + file.toAbsolutePath());
        return file;
    }

    private static boolean evaluate(Path history, Map<String, Long> clientErrors, List<String> problems)
            throws Exception {
        Checker.Verdict verdict = HistoryReader.check(history);
        Verdicts.print(OUT, verdict, clientErrors, problems);
        return verdict.isGood() && problems.isEmpty();
    }

    /** Runs against an existing cluster, without disruptions. */
    private static boolean runOn(CheckerOptions options) throws Exception {
        Path history = historyFile(options, Files.createTempDirectory("freshet-check"));
        try (Workload workload =
                options.workload(options.text("bootstrap"), Map.of()).start(history)) {
            LockSupport.parkNanos(Duration.ofSeconds(options.number("seconds")).toNanos());
            List<String> problems = workload.finish(Duration.ofSeconds(options.number("final-seconds")));
            return evaluate(history, workload.errors(), problems);
        }
    }

    /** On a cluster and a store of its own. */
    private static boolean runOwn(CheckerOptions options, Abilities abilities) throws Exception {
        Path directory = Path.of(options.text("work")).toAbsolutePath();
        Files.createDirectories(directory);
        Path history = historyFile(options, directory);
        int brokers = options.brokers();
        Optional<PrivateNetwork> network =
                Enclosed.isEnclosed() ? Optional.of(PrivateNetwork.create(brokers)) : Optional.empty();
        ClusterPlan plan = Cluster.of(directory.resolve("fleet"), brokers);
        network.ifPresent(plan::in);
        if (abilities.kinds().contains(Disruption.Kind.CLOCK)) {
            plan.with(FakeClocks.in(directory.resolve("clocks")));
        }
        String storeHost = network.map(PrivateNetwork::storeHost).orElse("127.0.0.1");
        long latencySeed = options.number("store-latency");
        try (Store s3 = Store.fork(directory.resolve("s3"), "bench", storeHost)
                        .latency(latencySeed == 0 ? StoreLatency.none() : StoreLatency.likeS3(latencySeed));
                WalStoreGroup walStores = WalStoreGroup.start(
                        directory, storeHost, options.isExpress() ? WalPlacement.EXPRESS_STORES : 0);
                Cluster cluster = plan.distribution(Path.of(options.text("distribution")))
                        .settings(settings(options, s3.uri(), walStores))
                        .environment(Store.CREDENTIALS)
                        .nodeSettings(node -> nodeSettings(options, node))
                        .prepare()) {
            Optional<WalFaults> wal = Optional.empty();
            if (options.isExpress()) {
                wal = Optional.of(new ExpressFaults(cluster, walStores, s3.bucket()));
            } else if (options.isReplicated()) {
                ReplicaFaults replicas = new ReplicaFaults(cluster, s3.bucket());
                if (abilities.kinds().stream().anyMatch(Disruption.Kind::needsReplicas)) {
                    replicas.installDisks();
                }
                wal = Optional.of(replicas);
            }
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();
            OUT.println("cluster " + cluster.bootstrap() + ", lane " + options.text("lane") + ", nemesis "
                    + abilities.kinds());
            return disrupt(options, abilities, cluster, s3, wal, history);
        }
    }

    private static Map<String, String> settings(CheckerOptions options, String storeUri, WalStoreGroup walStores) {
        Map<String, String> settings = new HashMap<>();
        settings.put("storage.uri", storeUri);
        // The replicated WAL keeps the default upload interval, so that more records depend on the disks.
        if (!options.isReplicated()) {
            settings.put("wal.lanes", options.text("lane"));
            settings.put("wal.lane", options.text("lane"));
            settings.put("storage.upload.bytes", "4194304");
            settings.put("storage.upload.interval.ms", "2000");
        }
        settings.put("storage.compaction.interval.ms", "5000");
        settings.put("storage.delete.grace.ms", "10000");
        if (!options.zones().isEmpty()) {
            settings.put("zone.routing", "strict");
        }
        if (options.isExpress()) {
            settings.put("wal.express.uris", walStores.uris());
        }
        settings.putAll(options.overrides());
        return settings;
    }

    private static Map<String, String> nodeSettings(CheckerOptions options, LocalClusterNode node) {
        Map<String, String> settings = new HashMap<>();
        List<String> racks = options.racks();
        if (!racks.isEmpty()) {
            settings.put("broker.rack", racks.get((node.id() - 1) % racks.size()));
        }
        if (options.isReplicated() && node.isVoter()) {
            settings.put("controller.quorum.auto.join.enable", "true");
        }
        return settings;
    }

    private static boolean disrupt(
            CheckerOptions options,
            Abilities abilities,
            Cluster cluster,
            Store s3,
            Optional<WalFaults> wal,
            Path history)
            throws Exception {
        List<String> problems = new ArrayList<>();
        try (Workload workload = options.workload(cluster.bootstrap(), Map.of()).start(history);
                ZoneWatch zones = options.zones().isEmpty() ? null : new ZoneWatch(cluster)) {
            Nemesis nemesis =
                    new Nemesis(cluster, s3, wal, workload.availability(), options.seed(), abilities.kinds(), OUT);
            long beganNanos = System.nanoTime();
            problems.addAll(nemesis.run(Duration.ofSeconds(options.number("seconds"))));
            double seconds = (System.nanoTime() - beganNanos) / 1e9;
            OUT.printf(
                    Locale.ROOT,
                    "throughput, including outages: %.0f acknowledged records per second of %d offered, and %d committed transactions%n",
                    workload.acknowledgements().count() / seconds,
                    options.number("rate"),
                    workload.commits());
            if (zones != null) {
                problems.addAll(zones.finish(OUT));
            }
            problems.addAll(workload.finish(Duration.ofSeconds(options.number("final-seconds"))));
            Incidents.takeExcept().stream().limit(20).forEach(problems::add);
            return evaluate(history, workload.errors(), problems);
        }
    }
}
