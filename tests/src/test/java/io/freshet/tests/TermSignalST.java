// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGTERM ends nodes with one role with exit code 0. {@link StartStopST} covers nodes with both roles. */
@Slow.Tools
class TermSignalST {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<ServerProcess> started = new ArrayList<>();

    @AfterEach
    void killAll() {
        started.forEach(ServerProcess::close);
    }

    @Test
    void aStartingBrokerARunningBrokerAndAControllerExitWithZero() throws Exception {
        int port = Ports.free();
        Path controllerFile = format(1, "controller", "CONTROLLER://127.0.0.1:" + port, port);
        Path brokerFile = format(2, "broker", "PLAINTEXT://127.0.0.1:" + (port + 3), port);

        ServerProcess starting = start(brokerFile);
        awaitResponse(port + 2, "/readyz", "waiting for the metadata quorum");
        awaitResponse(port + 2, "/livez", "ok");
        assertStops(starting);

        ServerProcess controller = start(controllerFile);
        ServerProcess broker = start(brokerFile);
        awaitResponse(port + 1, "/metrics", "freshet_node_ready 1");
        awaitResponse(port + 2, "/metrics", "freshet_node_ready 1");
        assertStops(controller);

        awaitResponse(port + 2, "/metrics", "freshet_membership_lease_extended 1");
        awaitResponse(port + 2, "/readyz", "ok");
        awaitResponse(port + 2, "/livez", "ok");
        assertStops(broker);
        assertThat(Files.readString(log(controllerFile))).contains("Stopped");
        assertThat(Files.readString(log(brokerFile))).contains("Stopped");
    }

    private Path format(int id, String role, String listener, int quorumPort) throws Exception {
        Path file = Files.write(
                directory.resolve(role + ".properties"),
                List.of(
                        "node.id=" + id,
                        "process.roles=" + role,
                        "listeners=" + listener,
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.voters=1@127.0.0.1:" + quorumPort,
                        "http.listener=127.0.0.1:" + (quorumPort + id),
                        "log.dirs=" + directory.resolve(role),
                        "storage.uri=" + directory.resolve("objects").toUri(),
                        "wal.lanes=s3",
                        "wal.lane=s3"));
        Command format = Command.run(
                120, Map.of(), "kafka-storage.sh", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", file.toString());
        assertThat(format.code()).as(format.errors()).isZero();
        return file;
    }

    private ServerProcess start(Path file) throws Exception {
        ServerProcess process = new ServerProcess(
                "",
                log(file),
                Map.of("KAFKA_HEAP_OPTS", "-Xmx512m -XX:MaxDirectMemorySize=2500m"),
                List.of(Command.script("freshet"), "server", file.toString()));
        process.launch();
        started.add(process);
        return process;
    }

    private static Path log(Path file) {
        return file.resolveSibling(file.getFileName() + ".log");
    }

    private void awaitResponse(int port, String path, String text) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains(text));
    }

    private static void assertStops(ServerProcess process) {
        assertThat(process.stop(Duration.ofSeconds(60))).isZero();
    }
}
