// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers and a broker that always start with the same command line, as in a StatefulSet. */
@Slow.Cluster
@LongRun
class AutoFormatST {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final int BROKER = 0;
    private static final int HTTP_PORTS = 5;

    @TempDir
    Path temp;

    private final Map<Integer, ServerProcess> nodes = new HashMap<>();
    private int firstPort;

    @AfterEach
    void stop() throws Exception {
        nodes.values().forEach(ServerProcess::unwatch);
        for (int id : nodes.keySet()) {
            kill(id);
            System.out.println("Log of node " + id + ":\n" + Files.readString(log(id)));
        }
    }

    @Test
    void lostVolumesLoseNothing() throws Exception {
        firstPort = Ports.free();
        for (int id = 0; id <= 3; id++) {
            start(id, false);
        }
        Clients clients = new Clients("localhost:" + firstPort);
        eventually(() -> assertThat(status(BROKER, "readyz")).isEqualTo(200));
        clients.createTopic("orders", 2, Map.of());
        Workload writers = clients.workload("orders", 2).producers(1, 20).start();
        try (Admin admin = clients.admin()) {
            writers.awaitProgress();
            String clusterId = admin.describeCluster().clusterId().get();
            Map<Integer, Uuid> initial = voters(admin);
            assertThat(initial).containsOnlyKeys(VOTERS);

            // The restore option must have no effect while other voters have their volumes.
            loseVolume(1);
            kill(2);
            eventually(() -> assertThat(status(3, "readyz")).isEqualTo(503));
            start(1, true);
            eventually(() -> assertThat(log(1)).content().contains("Waiting for a leader"));
            assertThat(status(1, "livez")).isEqualTo(200);
            assertThat(status(1, "readyz")).isEqualTo(503);
            start(2, true);
            eventually(() -> assertThat(voters(admin))
                    .containsOnlyKeys(VOTERS)
                    .doesNotContainEntry(1, initial.get(1))
                    .containsEntry(2, initial.get(2))
                    .containsEntry(3, initial.get(3)));
            writers.awaitProgress();

            for (int id : List.of(BROKER, 1, 2)) {
                loseVolume(id);
            }
            start(1, true);
            start(2, true);
            eventually(() -> assertThat(log(1)).content().contains("the nodes [1, 2] have done so"));
            assertThat(directory(1).resolve("meta.properties")).doesNotExist();

            loseVolume(3);
            start(3, false);
            eventually(() -> assertThat(log(3)).content().contains("FRESHET_RESTORE_FROM_MIRROR=true"));
            kill(3);
            start(3, true);
            start(BROKER, false);
            eventually(() -> assertThat(status(BROKER, "readyz")).isEqualTo(200));
            eventually(() -> assertThat(voters(admin)).containsOnlyKeys(VOTERS));
            assertThat(admin.describeCluster().clusterId().get()).isEqualTo(clusterId);
            writers.awaitProgress();
        } finally {
            writers.stop();
        }
        writers.verify();
    }

    private void start(int id, boolean mayRestore) throws IOException {
        Map<String, String> variables = new HashMap<>();
        variables.put("KAFKA_HEAP_OPTS", "-Xmx256m -XX:MaxDirectMemorySize=1g -XX:TieredStopAtLevel=1");
        variables.put("HOSTNAME", "node-" + id);
        variables.put("KAFKA_PROCESS_ROLES", id == BROKER ? "broker" : "controller");
        variables.put(
                "KAFKA_LISTENERS", (id == BROKER ? "PLAINTEXT" : "CONTROLLER") + "://localhost:" + (firstPort + id));
        variables.put(
                "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
                VOTERS.stream().map(voter -> "localhost:" + (firstPort + voter)).collect(Collectors.joining(",")));
        variables.put("KAFKA_LOG_DIRS", directory(id).toString());
        variables.put("FRESHET_HTTP_LISTENER", "localhost:" + (firstPort + HTTP_PORTS + id));
        variables.put("FRESHET_STORAGE_URI", temp.resolve("store").toUri().toString());
        variables.put("FRESHET_WAL_LANES", "s3");
        variables.put("FRESHET_WAL_LANE", "s3");
        variables.put("FRESHET_RESTORE_FROM_MIRROR", Boolean.toString(mayRestore));
        List<String> command = List.of(
                Command.script("freshet"), "server", "--from-env", "--format-if-empty", "--node-id-from-hostname", "0");
        nodes.put(id, new ServerProcess("localhost:" + (firstPort + id), log(id), variables, command));
        nodes.get(id).launch();
    }

    private void kill(int id) throws InterruptedException {
        nodes.get(id).close();
    }

    private void loseVolume(int id) throws Exception {
        kill(id);
        Utils.delete(directory(id).toFile());
    }

    private int status(int id, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://localhost:" + (firstPort + HTTP_PORTS + id) + "/" + path)
                        .toURL()
                        .openConnection();
        connection.setReadTimeout(10_000);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static Map<Integer, Uuid> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(10, TimeUnit.SECONDS).voters().stream()
                .collect(Collectors.toMap(ReplicaState::replicaId, ReplicaState::replicaDirectoryId));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private Path directory(int id) {
        return temp.resolve("node-" + id);
    }

    private Path log(int id) {
        return temp.resolve("node-" + id + ".log");
    }
}
