// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.cli.local.NodeProcess;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.bench.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The nodes of {@code freshet up --brokers 4}, except that they are started individually and automatic balancing is disabled. */
final class FreshetNodes implements Nodes {
    private final LocalCluster cluster;
    private final List<NodeProcess> processes = new ArrayList<>();

    /** Formats the nodes' directories. {@code overrides} and {@code variables} apply to all nodes. */
    FreshetNodes(Path distribution, Path directory, Map<String, String> overrides, Map<String, String> variables)
            throws IOException, InterruptedException {
        Map<String, String> settings = new HashMap<>(overrides);
        settings.put("balance.enabled", "false");
        this.cluster = LocalCluster.create(directory, COUNT, 0, settings);
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("LOG_DIR", directory.toString());
        for (LocalClusterNode node : cluster.nodes()) {
            List<String> format = new ArrayList<>();
            format.add(distribution.resolve("bin/kafka-storage.sh").toString());
            format.addAll(cluster.formatArguments(node));
            Commands.run(format, environment, node.directory().resolve("format.log"));
            processes.add(new NodeProcess(
                    node, List.of(distribution.resolve("bin/freshet").toString()), environment));
        }
    }

    @Override
    public String bootstrap() {
        return cluster.nodes().stream()
                .limit(VOTERS)
                .map(LocalClusterNode::bootstrap)
                .collect(Collectors.joining(","));
    }

    @Override
    public void start(int id) {
        processes.get(id - 1).start();
    }

    @Override
    public ProcessHandle process(int id) {
        return processes.get(id - 1).find().orElseThrow();
    }

    @Override
    public Path directory(int id) {
        return cluster.node(id).directory();
    }

    @Override
    public void close() {
        for (NodeProcess process : processes) {
            process.find().ifPresent(found -> {
                found.destroyForcibly();
                found.onExit().join();
            });
        }
    }
}
