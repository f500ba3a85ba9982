// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.kit.Incidents;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.Namespaces;
import io.freshet.tests.nemesis.PrivateNetwork;
import io.freshet.tests.random.DayClients.Service;
import io.freshet.tests.random.DayPlan.Event;
import io.freshet.tests.random.DayPlan.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.jspecify.annotations.Nullable;

/** Runs the events of a seed on Apache Kafka and on Freshet, and compares them. This is the main class of {@code tests/bad-day.sh}. */
public final class BadDay {
    private static final int MAX_EXCESS_MS = 5000;
    /** Without Kafka's result. It includes the start of a node. */
    private static final int MAX_PAUSE_MS = 20_000;

    private static final int MAX_RECOVERY_MS = 60_000;

    private final DayPlan plan;
    private final Path directory;
    private final @Nullable PrivateNetwork network;
    private final Report report = new Report();
    private String statusHistory = "";

    private record Run(long beginMs, Map<Service, Pauses> pauses) {}

    /** @param network null to use the loopback interface, on which no link can be cut */
    BadDay(DayPlan plan, Path directory, @Nullable PrivateNetwork network) {
        this.plan = plan;
        this.directory = directory;
        this.network = network;
    }

    /** The arguments are the mode ({@code both}, {@code freshet} or {@code plan}), a directory, the first seed, and the count. */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<DayPlan> plans = LongStream.iterate(Long.parseLong(args[2]), seed -> seed + 1)
                .limit(Long.parseLong(args[3]))
                .mapToObj(DayPlan::draw)
                .toList();
        if (args[0].equals("plan")) {
            plans.forEach(plan -> System.out.println(plan.text()));
            return;
        }
        if (!Enclosed.isEnclosed()) {
            Namespaces.Permission permission = Namespaces.query();
            if (!(permission instanceof Namespaces.Permission.Granted granted)) {
                throw new IllegalStateException("Run this as root, or enable user namespaces: " + permission);
            }
            System.exit(Enclosed.run(granted.namespaces(), BadDay.class.getName(), List.of(args)));
        }
        Enclosed.endWithParent();
        PrivateNetwork network = PrivateNetwork.create(DayPlan.MAX_NODES);
        Path work = Path.of(args[1]);
        List<Long> failed = new ArrayList<>();
        for (DayPlan plan : plans) {
            Path directory = Files.createTempDirectory(work, "seed-" + plan.seed() + "-");
            Path kafkaResult = args[0].equals("both") ? work.resolve("kafka-" + plan.seed() + ".txt") : null;
            if (new BadDay(plan, directory, network).run(kafkaResult).isEmpty()) {
                Utils.delete(directory.toFile());
            } else {
                System.out.println("  The logs are in " + directory);
                failed.add(plan.seed());
            }
        }
        System.out.println("Failed seeds: " + failed);
        System.exit(failed.isEmpty() ? 0 : 1);
    }

    /**
     * Prints the plan and all checks, and returns the failed ones.
     *
     * @param kafkaResult the file that has or receives Kafka's pauses; null to use fixed bounds
     */
    List<String> run(@Nullable Path kafkaResult) {
        System.out.println(plan.text());
        Map<Service, Pauses> kafka = new EnumMap<>(Service.class);
        if (kafkaResult != null) {
            report.step("the run on Kafka", () -> kafka.putAll(onKafka(kafkaResult)));
        }
        if (kafkaResult == null || !kafka.isEmpty()) {
            report.step("the run on Freshet", () -> onFreshet(kafka));
        }
        // The events cause errors in the logs, and stops that time out.
        Incidents.takeExcept().stream()
                .filter(incident -> incident.contains("LEAK"))
                .limit(5)
                .forEach(report::fail);
        List<String> failures = report.print(new Report());
        if (!failures.isEmpty()) {
            System.out.print("  Status reported:\n" + statusHistory);
        }
        System.out.println(
                "Seed " + plan.seed() + (failures.isEmpty() ? " passed: " : " failed: ") + report.outcomes());
        return failures;
    }

    /** The file has the plan, and then a line for each service. */
    private Map<Service, Pauses> onKafka(Path file) throws Exception {
        String header = plan.text() + "\n\n";
        if (!Files.exists(file) || !Files.readString(file).startsWith(header)) {
            try {
                Files.writeString(file, header + runKafka("kafka"));
            } catch (ConditionTimeoutException | TerminalFailureException e) {
                // On a busy machine, a new Kafka broker occasionally fails to register and exits.
                System.out.println("  Kafka did not start; trying once more");
                Files.writeString(file, header + runKafka("kafka-again"));
            }
        }
        List<String> lines =
                Files.readString(file).substring(header.length()).lines().toList();
        Map<Service, Pauses> pauses = new EnumMap<>(Service.class);
        for (Service service : Service.values()) {
            pauses.put(service, new Pauses(List.of(lines.get(pauses.size()).split(" "))));
        }
        return pauses;
    }

    private String runKafka(String name) throws Exception {
        Report ignored = new Report();
        try (DayCluster day = new DayCluster(plan, true, directory.resolve(name), network);
                DayClients clients = new DayClients(plan, day.cluster.bootstrap(), ignored)) {
            start(day, clients);
            return runEvents(day, clients, endMs -> true, ignored).pauses.values().stream()
                    .map(pauses -> String.join(" ", pauses.rows()))
                    .collect(Collectors.joining("\n"));
        } finally {
            Incidents.takeExcept();
        }
    }

    private void onFreshet(Map<Service, Pauses> kafka) throws Exception {
        try (DayCluster day = new DayCluster(plan, false, directory.resolve("freshet"), network);
                DayClients clients = new DayClients(plan, day.cluster.bootstrap(), report);
                DayStatus status = new DayStatus(day, report)) {
            start(day, clients);
            status.start();
            Run run = runEvents(day, clients, status::isHealthy, report);
            statusHistory = status.history(run.beginMs);
            Pauses writes = run.pauses.getOrDefault(Service.WRITES, Pauses.NONE);
            run.pauses.forEach((service, pauses) -> checkPauses(service, pauses, writes, kafka.get(service)));
            status.check(plan, run.beginMs, writes, report);
            clients.verify();
        }
    }

    private void start(DayCluster day, DayClients clients) throws Exception {
        day.start();
        clients.start(plan.replicas().stream()
                .map(ranks -> ranks.stream().map(day::id).toList())
                .toList());
    }

    /**
     * Runs the events, and waits for the recovery.
     *
     * @param isHealthy is given the time at which the last event ended
     */
    private Run runEvents(DayCluster day, DayClients clients, LongPredicate isHealthy, Report checks)
            throws InterruptedException {
        System.out.printf(
                "  The events begin at %tT, with %s%n",
                LocalTime.now(),
                IntStream.range(0, plan.nodes())
                        .mapToObj(rank -> DayPlan.name(rank) + " = node " + day.id(rank))
                        .toList());
        long beginMs = Tasks.nowMs();
        long endMs = beginMs;
        int exits = 0;
        try (Tasks events = new Tasks(report)) {
            for (Event event : plan.events()) {
                events.start("event", () -> {
                    events.pause(beginMs + event.beginSeconds() * 1000L - Tasks.nowMs());
                    day.run(event, () -> events.pause(beginMs + event.endSeconds() * 1000L - Tasks.nowMs()));
                });
            }
            while (events.pause(Pauses.TICK_MS) && Tasks.nowMs() - endMs <= MAX_RECOVERY_MS) {
                exits += day.restartExited();
                if (events.running() > 0) {
                    endMs = Tasks.nowMs();
                } else if (clients.areServed() && isHealthy.test(endMs)) {
                    break;
                }
            }
        }
        checks.atMost("ms until clients were served and status was healthy", Tasks.nowMs() - endMs, MAX_RECOVERY_MS);
        checks.atMost("exits of nodes without a full disk", exits, 0);
        return new Run(beginMs, clients.pauses(beginMs));
    }

    private void checkPauses(Service service, Pauses pauses, Pauses writes, @Nullable Pauses kafka) {
        String name = service.name().toLowerCase(Locale.ROOT);
        System.out.printf("  paused %-7s on Freshet %s%n", name, pauses.summary());
        Pauses counted = pauses.except((row, tick) -> plan.events().stream()
                .filter(event -> event.kind().isOfStore() && isActive(event, tick))
                .anyMatch(outage -> switch (service) {
                    case WRITES -> false;
                    // The consumer's next record may be solely in the bucket if it is older than the outage.
                    case READS ->
                        pauses.isPaused(row, Pauses.tick(outage.beginSeconds()))
                                || writes.isPaused(row, Pauses.tick(outage.beginSeconds()));
                    // A coordinator that has moved may have to load from the bucket.
                    case COMMITS ->
                        plan.events().stream()
                                .anyMatch(event ->
                                        !event.kind().isOfStore() && Pauses.tick(event.beginSeconds()) <= tick);
                }));
        if (kafka == null) {
            report.atMost(
                    "ms of the longest pause of " + name,
                    counted.except((row, tick) -> mayPauseKafka(tick)).excessMs(Pauses.NONE, 0),
                    MAX_PAUSE_MS);
        } else {
            System.out.printf("  paused %-7s on Kafka   %s%n", name, kafka.summary());
            int spareRows = plan.brokersDependingOnPlacement() * pauses.rows().size() / plan.brokers();
            report.atMost(
                    "ms by which a pause of " + name + " exceeds Kafka's",
                    counted.excessMs(spareRows > 0 ? kafka.shares() : kafka, spareRows),
                    MAX_EXCESS_MS);
        }
    }

    /** Default clients wait for a frozen broker. A broker's partitions need two of their three replicas, and the quorum to fail over. */
    private boolean mayPauseKafka(int tick) {
        List<Event> active =
                plan.events().stream().filter(event -> isActive(event, tick)).toList();
        int affected = active.stream().mapToInt(event -> event.ranks().size()).sum();
        return active.stream()
                .filter(event -> event.ranks().stream().anyMatch(plan::isBroker))
                .anyMatch(event -> event.kind() == Kind.FREEZE || affected > 1);
    }

    private static boolean isActive(Event event, int tick) {
        return tick >= Pauses.tick(event.beginSeconds()) && tick < Pauses.tick(event.endSeconds());
    }
}
