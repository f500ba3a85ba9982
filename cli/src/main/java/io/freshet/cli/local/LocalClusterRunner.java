// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.local;

import static io.freshet.command.output.TextTable.left;

import io.freshet.broker.http.RegistryRoutes;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.command.local.LocalZones;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code freshet up --brokers N}: starts all nodes, reports when one exits or returns, and stops them on exit. */
public final class LocalClusterRunner {
    private static final Duration REPORT_PERIOD = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final long CHECK_INTERVAL_MS = 300;
    private static final List<String> NODE_HEAP = List.of("-Xms128m", "-Xmx512m", "-XX:MaxDirectMemorySize=768m");

    private final LocalCluster cluster;
    private final PrintWriter out;
    private final List<NodeProcess> processes;
    private volatile boolean isStopping;

    public LocalClusterRunner(LocalCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.out = out;
        this.processes =
                cluster.nodes().stream().map(LocalClusterRunner::process).toList();
    }

    /** A node's process, run by this JVM's program with this JVM's options. */
    static NodeProcess process(LocalClusterNode node) {
        return new NodeProcess(node, javaCommand(), Map.of());
    }

    /** Each node uses its own heap size unless the user has specified one. */
    private static List<String> javaCommand() {
        boolean isHeapGiven = System.getenv("KAFKA_HEAP_OPTS") != null;
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            boolean isHeap = option.startsWith("-Xm") || option.startsWith("-XX:MaxDirectMemorySize");
            if (isHeapGiven || !isHeap) {
                command.add(option);
            }
        }
        if (!isHeapGiven) {
            command.addAll(NODE_HEAP);
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.freshet.cli.Freshet"));
        return command;
    }

    /** Blocks until the process receives a stop signal. */
    public int untilStopped() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(Threads.newThread("fleet-shutdown", this::stopAll));
        for (NodeProcess process : processes) {
            if (process.find().isEmpty()) {
                process.start();
            }
        }
        awaitReady(processes, REPORT_PERIOD, out);
        printWelcome();
        watch();
        return 0;
    }

    /** Has no timeout, because recovery can take any time. A node that fails exits, and the others may be waiting for it. */
    static void awaitReady(List<NodeProcess> processes, Duration reportPeriod, PrintWriter out)
            throws InterruptedException {
        List<NodeProcess> starting = new ArrayList<>(processes);
        long reportedNanos = System.nanoTime();
        while (true) {
            starting.removeIf(NodeProcess::isReady);
            if (starting.isEmpty()) {
                return;
            }
            boolean isReportDue = System.nanoTime() - reportedNanos >= reportPeriod.toNanos();
            for (NodeProcess process : starting) {
                LocalClusterNode node = process.node();
                if (process.find().isEmpty()) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "Node " + node.id() + " did not start; see " + node.logFile() + ", which ends with:"
                                    + process.lastWords());
                }
                if (isReportDue) {
                    out.println("Node " + node.id() + " is still starting; see " + node.logFile());
                    out.flush();
                    reportedNanos = System.nanoTime();
                }
            }
            Thread.sleep(CHECK_INTERVAL_MS);
        }
    }

    private void printWelcome() {
        out.println("Freshet is up with " + processes.size() + " brokers. Press Ctrl-C to stop all of them.");
        out.println("  Kafka clients   " + cluster.bootstrap());
        out.println("  schema registry "
                + cluster.nodes().stream()
                        .map(node -> "http://" + node.http() + RegistryRoutes.PATH)
                        .collect(Collectors.joining(",")));
        describe(processes).forEach(line -> out.println("  " + line));
        out.println();
        out.println("Try, in another terminal:");
        String data = " --data " + shellWord(cluster.directory().toString());
        LocalZones zones = cluster.zones();
        if (!zones.names().isEmpty()) {
            zones.instructions(cluster.node(1).bootstrap()).forEach(line -> out.println("  " + line));
            out.println("  bin/freshet cost" + data + "    (what crossed zones, and what did not)");
        }
        out.println("  bin/freshet broker list" + data);
        out.println("  bin/freshet broker kill 1" + data + "    (kill -9; restart it with broker start 1)");
        out.flush();
    }

    /** Quotes a path where a shell would otherwise split or expand it. */
    static String shellWord(String path) {
        return path.matches("[\\w/.-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }

    /** One line for each node. Scripts split these lines at whitespace, so the order of the fields is fixed. */
    static List<String> describe(List<NodeProcess> processes) {
        TextTable table = new TextTable(left(""), left(""), left(""), left(""), left(""), left(""), left(""));
        for (NodeProcess process : processes) {
            LocalClusterNode node = process.node();
            String zone = Files.exists(node.propertiesFile()) ? node.zone() : "";
            String state =
                    process.find().map(handle -> "process " + handle.pid()).orElse("not running");
            table.row(
                    "node " + node.id(),
                    node.roles(),
                    state,
                    node.bootstrap(),
                    "http://localhost:" + node.httpPort() + "/readyz",
                    node.logFile(),
                    zone.isEmpty() ? "" : "zone " + zone);
        }
        return table.takeLines();
    }

    private void watch() throws InterruptedException {
        Map<Integer, Long> known = new HashMap<>();
        while (true) {
            for (NodeProcess process : processes) {
                long pid = process.find().map(ProcessHandle::pid).orElse(0L);
                Long before = known.put(process.node().id(), pid);
                if (before != null && before != pid && !isStopping) {
                    out.println(
                            pid == 0
                                    ? "Node " + process.node().id() + " exited (process " + before + ")"
                                    : "Node " + process.node().id() + " restarted (process " + pid + ")");
                    out.flush();
                }
            }
            Thread.sleep(CHECK_INTERVAL_MS);
        }
    }

    private void stopAll() {
        isStopping = true;
        List<ProcessHandle> ending = new ArrayList<>();
        for (NodeProcess process : processes) {
            process.find().ifPresent(ending::add);
        }
        ending.forEach(ProcessHandle::destroy);
        long deadlineNanos = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (ProcessHandle handle : ending) {
            while (handle.isAlive() && System.nanoTime() - deadlineNanos < 0) {
                try {
                    Thread.sleep(50);
                } catch (InterruptedException e) {
                    deadlineNanos = System.nanoTime();
                }
            }
            handle.destroyForcibly();
        }
    }
}
