// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.Commands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** Apache Kafka with the JVM flags of its start script. */
final class KafkaNodes implements Nodes {
    private final Path libraries;
    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> controllerPorts = new ArrayList<>();
    private final Process[] processes = new Process[COUNT];

    /** Formats the nodes' directories. */
    KafkaNodes(Path libraries, Path directory) throws IOException, InterruptedException {
        this.libraries = libraries;
        this.directory = directory;
        choosePorts();
        String voters = IntStream.rangeClosed(1, VOTERS)
                .mapToObj(id -> id + "@127.0.0.1:" + controllerPorts.get(id - 1) + ":" + Uuid.randomUuid())
                .collect(Collectors.joining(","));
        String clusterId = Uuid.randomUuid().toString();
        for (int id = 1; id <= COUNT; id++) {
            Files.createDirectories(directory(id));
            Files.write(properties(id), settings(id));
            List<String> format = java(
                    "-Xmx256m",
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    clusterId,
                    "-c",
                    properties(id).toString());
            format.addAll(isVoter(id) ? List.of("--initial-controllers", voters) : List.of("--no-initial-controllers"));
            Commands.run(format, Map.of(), directory(id).resolve("format.log"));
        }
    }

    private void choosePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 2 * COUNT; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            (ports.size() < COUNT ? ports : controllerPorts).add(socket.getLocalPort());
            socket.close();
        }
    }

    private static boolean isVoter(int id) {
        return id <= VOTERS;
    }

    private List<String> settings(int id) {
        String controller = isVoter(id) ? ",CONTROLLER://127.0.0.1:" + controllerPorts.get(id - 1) : "";
        return List.of(
                "process.roles=" + (isVoter(id) ? "broker,controller" : "broker"),
                "node.id=" + id,
                "listeners=PLAINTEXT://127.0.0.1:" + ports.get(id - 1) + controller,
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "controller.quorum.bootstrap.servers="
                        + controllerPorts.stream()
                                .limit(VOTERS)
                                .map(port -> "127.0.0.1:" + port)
                                .collect(Collectors.joining(",")),
                "log.dirs=" + directory(id).resolve("data"));
    }

    private Path properties(int id) {
        return directory(id).resolve("server.properties");
    }

    private List<String> java(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-cp");
        command.add(libraries + "/*");
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    @Override
    public String bootstrap() {
        return ports.stream().limit(VOTERS).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @Override
    public void start(int id) throws IOException {
        List<String> command = java(
                "-Xms1g",
                "-Xmx1g",
                "-server",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "kafka.Kafka",
                properties(id).toString());
        processes[id - 1] = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory(id).resolve("server.log").toFile()))
                .start();
    }

    @Override
    public ProcessHandle process(int id) {
        return processes[id - 1].toHandle();
    }

    @Override
    public Path directory(int id) {
        return directory.resolve("node-" + id);
    }

    @Override
    public void close() {
        for (Process process : processes) {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
