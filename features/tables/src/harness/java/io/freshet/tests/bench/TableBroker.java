// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A second broker for the cluster of {@code freshet up}, which leads no partitions and only writes tables. It represents another machine,
 * so it gets only idle CPU time.
 */
record TableBroker(Path home, Path work, int controllerPort, int httpPort) {
    static final String ID = "2";

    /** What {@code freshet up} needs for it. */
    List<String> optionsOfFirst(int port) {
        return List.of(
                "--override",
                "listeners=PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:" + controllerPort,
                "--override",
                "balance.enabled=false");
    }

    /** After the topics are made, so that it gets none of their partitions. */
    ServerProcess start(String clusterId) throws IOException, InterruptedException {
        int port = Ports.free();
        Path log = work.resolve("second.log");
        String settings = Files.write(
                        work.resolve("second.properties"),
                        List.of(
                                "process.roles=broker",
                                "node.id=" + ID,
                                "listeners=PLAINTEXT://127.0.0.1:" + port,
                                "controller.listener.names=CONTROLLER",
                                "controller.quorum.bootstrap.servers=127.0.0.1:" + controllerPort,
                                "http.listener=127.0.0.1:" + httpPort,
                                "log.dirs=" + work.resolve("second"),
                                "storage.uri=" + work.resolve("data/objects").toUri()))
                .toString();
        Command.exec(
                        120,
                        Map.of(),
                        List.of(
                                script("kafka-storage.sh"),
                                "format",
                                "--cluster-id=" + clusterId,
                                "-c",
                                settings,
                                "--no-initial-controllers"))
                .requireSuccess();
        ServerProcess broker = new ServerProcess(
                "127.0.0.1:" + port,
                log,
                Map.of(),
                List.of("chrt", "--idle", "0", script("freshet-server-start.sh"), settings));
        broker.launch();
        broker.awaitStartup(() -> broker.output().contains("Ready: node"));
        return broker;
    }

    private String script(String name) {
        return home.resolve("bin").resolve(name).toString();
    }
}
