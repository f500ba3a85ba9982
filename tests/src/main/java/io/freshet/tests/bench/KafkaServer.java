// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Starts a single Apache Kafka node that is both broker and controller, with the garbage collector flags of Kafka's start script.
 *
 * @param libraries the directory with Kafka's jars
 * @param maxHeap the value for {@code -Xmx}
 */
record KafkaServer(Path libraries, String maxHeap) {
    /**
     * Formats {@code work/kafka} and starts the node on it.
     *
     * @param overrides further settings; {@code listeners} must include both ports
     */
    ServerProcess start(Path work, int port, int controllerPort, Map<String, String> overrides)
            throws IOException, InterruptedException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:" + controllerPort);
        settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controllerPort);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("log.dirs", work.resolve("kafka").toString());
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("share.coordinator.state.topic.replication.factor", "1");
        settings.put("share.coordinator.state.topic.min.isr", "1");
        settings.putAll(overrides);
        Path properties = Files.write(
                work.resolve("kafka.properties"),
                settings.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList());
        Path log = work.resolve("kafka.log");
        format(properties, log);
        List<String> command = java(
                "-Xms1g",
                "-Xmx" + maxHeap,
                "-server",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "kafka.Kafka",
                properties.toString());
        return ServerProcess.start("kafka", command, Map.of(), log, port);
    }

    private void format(Path properties, Path log) throws IOException, InterruptedException {
        Commands.run(
                java(
                        "-Xmx256m",
                        "kafka.tools.StorageTool",
                        "format",
                        "--standalone",
                        "-t",
                        "MkU3OEVBNTcwNTJENDM2Qk",
                        "-c",
                        properties.toString()),
                Map.of(),
                log);
    }

    private List<String> java(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", libraries + "/*"));
        command.addAll(List.of(arguments));
        return command;
    }
}
