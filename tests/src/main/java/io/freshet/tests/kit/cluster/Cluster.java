// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import io.freshet.cli.local.NodeProcess;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/** Freshet nodes 1 to N, each a {@link ServerProcess}. The first three are voters, or the first if there are fewer. Used by one thread. */
public final class Cluster implements AutoCloseable {
    private final ClusterPlan plan;
    private final LocalCluster layout;
    private final List<ServerProcess> processes;
    private final List<Integer> brokerIds;
    private final Set<Integer> removed = new HashSet<>();

    Cluster(ClusterPlan plan, LocalCluster layout, List<ServerProcess> processes) {
        this.plan = plan;
        this.layout = layout;
        this.processes = processes;
        this.brokerIds = layout.nodes().stream()
                .filter(node -> !"controller".equals(node.settings().get("process.roles")))
                .map(LocalClusterNode::id)
                .toList();
    }

    /** @param directory an empty directory */
    public static ClusterPlan of(Path directory, int nodes) {
        return new ClusterPlan(directory, nodes);
    }

    public NodeNetwork network() {
        return Objects.requireNonNull(plan.network, "The nodes have no network of their own");
    }

    public FakeClocks clocks() {
        return Objects.requireNonNull(plan.clocks, "The nodes have the machine's clock");
    }

    /** The nodes that are not {@linkplain #remove removed}. */
    public List<Integer> ids() {
        return layout.nodes().stream()
                .map(LocalClusterNode::id)
                .filter(id -> !removed.contains(id))
                .toList();
    }

    public List<Integer> voters() {
        return layout.voters().stream().map(LocalClusterNode::id).toList();
    }

    /** The nodes that serve clients. */
    public List<Integer> brokerIds() {
        return brokerIds.stream().filter(id -> !removed.contains(id)).toList();
    }

    public String bootstrap() {
        return brokerIds().stream().map(this::bootstrap).collect(Collectors.joining(","));
    }

    public String bootstrap(int id) {
        return node(id).bootstrap();
    }

    /** {@code host:port} of a node's HTTP listener. */
    public String http(int id) {
        return layout.node(id).http();
    }

    /** A node's {@code broker.rack}; empty if it has none. */
    public String zone(int id) {
        return layout.node(id).zone();
    }

    public Path dataDirectory(int id) {
        return layout.node(id).dataDirectory();
    }

    public Path propertiesFile(int id) {
        return layout.node(id).propertiesFile();
    }

    public ServerProcess node(int id) {
        return processes.get(id - 1);
    }

    /** Empty if the node does not run. */
    public Optional<ProcessHandle> process(int id) {
        return Optional.of(node(id)).filter(ServerProcess::isAlive).map(ServerProcess::handle);
    }

    /** Starts a node that does not run, without waiting until it serves. */
    public void start(int id) {
        node(id).launch();
        removed.remove(id);
    }

    /** Stops a broker that is not a voter. It does not belong to the cluster until it is started again. */
    public void remove(int id) {
        stop(id);
        removed.add(id);
    }

    /** Selects the distribution for the next starts of a node that does not run. */
    public void install(int id, Path distribution) throws IOException {
        processes.set(id - 1, plan.process(layout.node(id), distribution)).close();
    }

    /** Formats the new, empty disk of a node. A voter must then join the quorum again. */
    public void formatAsObserver(int id) throws IOException, InterruptedException {
        plan.formatter.format(List.of(
                "format",
                "--cluster-id",
                layout.clusterId(),
                "--config",
                propertiesFile(id).toString(),
                "--no-initial-controllers"));
    }

    public void kill(int id) {
        node(id).kill();
    }

    public void stop(int id) {
        node(id).stop();
    }

    /** SIGSTOP: the node's connections stay open. */
    public void pause(int id) throws IOException, InterruptedException {
        node(id).signal("STOP");
    }

    public void resume(int id) throws IOException, InterruptedException {
        node(id).signal("CONT");
    }

    /** What a node has printed in all its starts. */
    public String log(int id) throws IOException {
        return Files.readString(node(id).logFile());
    }

    /** The node that leads the quorum, as far as others know; empty while there is none. */
    public OptionalInt controller() throws InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
            int leader = admin.describeMetadataQuorum()
                    .quorumInfo()
                    .get(5, TimeUnit.SECONDS)
                    .leaderId();
            return leader < 0 ? OptionalInt.empty() : OptionalInt.of(leader);
        } catch (ExecutionException | TimeoutException e) {
            return OptionalInt.empty();
        }
    }

    /** Waits until all started nodes are ready. Fails as soon as any exits, because the others may be waiting for it. */
    public void awaitReady() {
        for (int id : ids()) {
            NodeProcess probe = new NodeProcess(layout.node(id), List.of(), Map.of());
            node(id).awaitStartup(() -> !crashed().isEmpty() || !node(id).isAlive() || probe.isReady());
        }
        for (int id : crashed()) {
            throw new AssertionError(node(id).describe("has exited"));
        }
    }

    /** The nodes that have exited although they were not stopped or killed. */
    public List<Integer> crashed() {
        return ids().stream().filter(id -> node(id).hasCrashed()).toList();
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::unwatch);
        processes.forEach(ServerProcess::close);
    }
}
