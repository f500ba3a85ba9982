// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import io.freshet.cli.KafkaStorage;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes a {@link Cluster}. By default, its nodes run this build on the loopback interface, with a small heap. */
public final class ClusterPlan {
    private final Path directory;
    private final int size;
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> environment =
            new HashMap<>(Map.of("KAFKA_HEAP_OPTS", "-Xms128m -Xmx640m -XX:MaxDirectMemorySize=1g"));
    private Function<LocalClusterNode, Map<String, String>> ownSettings = node -> Map.of();
    private Supplier<Path> distribution = FreshetProcess::distribution;
    private Function<Path, List<String>> server =
            installed -> List.of(installed.resolve("bin/freshet").toString(), "server");
    Formatter formatter = KafkaStorage::run;

    @Nullable
    NodeNetwork network;

    @Nullable
    FakeClocks clocks;

    /** Formats a metadata directory, given the arguments of {@code kafka-storage.sh}. */
    @FunctionalInterface
    public interface Formatter {
        void format(List<String> arguments) throws IOException, InterruptedException;
    }

    ClusterPlan(Path directory, int size) {
        this.directory = directory;
        this.size = size;
        environment.put("LOG_DIR", directory.toString());
    }

    /** Overrides the defaults of a local cluster. */
    public ClusterPlan settings(Map<String, String> more) {
        settings.putAll(more);
        return this;
    }

    /** The settings that differ between nodes. */
    public ClusterPlan nodeSettings(Function<LocalClusterNode, Map<String, String>> ownSettings) {
        this.ownSettings = ownSettings;
        return this;
    }

    /** The voters serve no clients. */
    public ClusterPlan dedicatedControllers() {
        return nodeSettings(node -> node.isVoter()
                ? Map.of("process.roles", "controller", "listeners", "CONTROLLER://localhost:" + node.controllerPort())
                : Map.of());
    }

    public ClusterPlan environment(Map<String, String> more) {
        environment.putAll(more);
        return this;
    }

    public ClusterPlan distribution(Path unpacked) {
        distribution = () -> unpacked;
        return this;
    }

    /** Required for the distribution of another release. */
    public ClusterPlan formattedBy(Formatter formatter) {
        this.formatter = formatter;
        return this;
    }

    /** Runs another server, such as Apache Kafka. The node's properties file is appended to the command. */
    public ClusterPlan startedBy(List<String> command) {
        server = installed -> command;
        return this;
    }

    public ClusterPlan in(NodeNetwork network) {
        this.network = network;
        return this;
    }

    public ClusterPlan with(FakeClocks clocks) {
        this.clocks = clocks;
        return this;
    }

    /** Configures and formats the nodes, but starts none. */
    public Cluster prepare() throws IOException, InterruptedException {
        LocalCluster layout = LocalCluster.create(
                directory, size, 0, settings, id -> network == null ? LocalClusterNode.Hosts.LOCAL : network.hosts(id));
        List<ServerProcess> processes = new ArrayList<>();
        for (LocalClusterNode node : layout.nodes()) {
            Properties values = new Properties();
            values.putAll(node.settings());
            values.putAll(ownSettings.apply(node));
            try (Writer writer = Files.newBufferedWriter(node.propertiesFile())) {
                values.store(writer, null);
            }
            formatter.format(layout.formatArguments(node));
            processes.add(process(node, distribution.get()));
        }
        return new Cluster(this, layout, processes);
    }

    /** Formats and starts the nodes, and waits until they serve. */
    public Cluster start() throws IOException, InterruptedException {
        Cluster cluster = prepare();
        try {
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    ServerProcess process(LocalClusterNode node, Path installed) throws IOException {
        List<String> command = new ArrayList<>(network == null ? List.of() : network.launcher(node.id()));
        command.addAll(server.apply(installed));
        command.add(node.propertiesFile().toString());
        Map<String, String> variables = new HashMap<>(environment);
        if (clocks != null) {
            variables.putAll(clocks.environment(node.id()));
        }
        return new ServerProcess(node.bootstrap(), node.logFile(), variables, command);
    }
}
