// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the messages and exit codes of the packaged server on startup, failed startup and shutdown. */
@Slow.Tools
class StartStopST {
    private static final String SMALL_WAL = "wal.capacity.bytes=67108864";
    private static final String NODE_ID = "739117";

    @TempDir
    Path directory;

    @Test
    void ctrlCStopsCleanlyWhileASecondStartIsRejected() throws Exception {
        try (FreshetProcess server =
                FreshetProcess.startBy(List.of("env", "--default-signal=INT"), data(), Map.of(), small())) {
            Command second = up(data());
            assertRejected(second, "is in use by another process; stop that process first");

            Command samePort = up(directory.resolve("other"), "--port", Integer.toString(server.port()));
            assertRejected(samePort, "cannot bind localhost:" + server.port());

            long begin = System.nanoTime();
            server.signal("INT");
            assertThat(server.awaitExit()).isEqualTo(130);
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
            assertThat(Files.readString(server.logFile())).doesNotContain("Exception", "\tat ", "WARN", "ERROR");
            assertThat(Files.readString(server.logFile()).stripTrailing()).endsWith("Stopped");
        }
    }

    @Test
    void aTakenHttpPortIsNamed() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            Command rejected = up(data(), "--http-port", Integer.toString(taken.getLocalPort()));
            assertRejected(rejected, "Failed to bind the HTTP listener to localhost:" + taken.getLocalPort());
        }
    }

    @Test
    void anUnknownKeyGetsTheNearestOne() throws Exception {
        assertRejected(
                up(data(), "--override", "log.retention.hour=3"),
                "'log.retention.hour' is not a configuration key; did you mean 'log.retention.hours'?");
    }

    @Test
    void aWalThatCannotBeFilledIsGivenBack() throws Exception {
        List<String> command = new ArrayList<>(limited(40, Command.script("freshet"), "up"));
        command.addAll(List.of("--data", data().toString(), "--port", "0", "--http-port", "0"));
        Command rejected = Command.exec(30, Map.of(), command);
        Path wal = data().resolve("wal/block.wal");
        assertRejected(
                rejected,
                "The WAL " + wal + " needs ",
                " more bytes, but writing them failed (java.io.IOException: File too large)",
                " bytes free before",
                "free some space, raise this user's quota or file size limit, move the WAL, or configure a smaller one");
        assertThat(wal).isEmptyFile();
        try (FreshetProcess server = FreshetProcess.startBy(limited(40), data(), Map.of(), "--wal", "s3")) {
            assertThat(server.stop()).as("a lane that needs no such file").isZero();
        }
        try (FreshetProcess server = FreshetProcess.start(data(), small())) {
            assertThat(server.stop()).as("with room").isZero();
        }
    }

    @Test
    void aDiskWithoutRoomForTheWalIsExplained() throws Exception {
        long wanted = 1L << 50;
        Command rejected = up(
                data(), "--override", "wal.capacity.bytes=" + wanted, "--override", "cache.tail.bytes=" + 2 * wanted);
        assertRejected(
                rejected,
                "The WAL " + data().resolve("wal/block.wal") + " needs " + wanted + " more bytes",
                "its file system has only ",
                " bytes free: free some space, move the WAL, or configure a smaller one");
        assertThat(data().resolve("wal/block.wal")).isEmptyFile();
    }

    @Test
    void theProcessOutlivesAWalThatFails() throws Exception {
        try (FreshetProcess server = FreshetProcess.start(data(), small())) {
            assertThat(server.stop()).isZero();
        }
        FaultErrors.FAILED_DEVICE.allow();
        // The limit leaves room for RocksDB's native library.
        try (FreshetProcess server = FreshetProcess.startBy(limited(24), data(), Map.of(), small())) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("t", 1, Map.of());
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of(
                    ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                    "5000",
                    ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                    "2000",
                    ProducerConfig.LINGER_MS_CONFIG,
                    "0"))) {
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                for (int i = 0; i < 40; i++) {
                    sent.add(producer.send(new ProducerRecord<>("t", 0, null, new byte[900_000])));
                }
                assertThatThrownBy(() -> sent.get(sent.size() - 1).get()).isInstanceOf(ExecutionException.class);
            }
            assertThat(server.isAlive()).isTrue();
            assertThat(Files.readString(server.logFile())).contains("it acknowledges no further writes");
        }
        FaultErrors.end();
        try (FreshetProcess server = FreshetProcess.start(data(), small())) {
            assertThat(server.stop()).isZero();
        }
    }

    @Test
    void anObjectStoreThatCannotBeUsedIsExplained() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), "here")) {
            assertRejected(
                    up(s3.credentials(), data(), "--bucket", s3.uri("elsewhere")),
                    "s3://elsewhere",
                    "check that the bucket exists");
            assertRejected(
                    up(
                            Map.of("AWS_ACCESS_KEY_ID", "access", "AWS_SECRET_ACCESS_KEY", "wrong"),
                            data(),
                            "--bucket",
                            s3.uri("here")),
                    "check the credentials");
        }
        // Bind without listening, so that neither another listener nor a self-connection can get the port.
        try (Socket held = new Socket()) {
            held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String nowhere =
                    "s3://here?endpoint=http://127.0.0.1:" + held.getLocalPort() + "&region=us-east-1&pathStyle=true";
            assertRejected(
                    up(Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b"), data(), "--bucket", nowhere),
                    "Connection refused",
                    "check the endpoint and the network");
        }
    }

    @Test
    void anEmptyDirectoryWaitsForTheMirrorOfAStoreThatHasResponded() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), "here")) {
            s3.inject(Fault.BUCKET_FULL);
            CompletableFuture<Void> healed = CompletableFuture.runAsync(() -> {
                await().atMost(Duration.ofMinutes(2)).until(() -> s3.faulted() > 1);
                s3.heal();
            });
            try (FreshetProcess server = FreshetProcess.startBy(
                    List.of("env"),
                    data(),
                    s3.credentials(),
                    "--bucket",
                    s3.uri() + "&maxAttempts=1",
                    "--override",
                    SMALL_WAL,
                    "--override",
                    "metadata.mirror=sync")) {
                healed.join();
                assertThat(server.output()).contains("Cannot start yet");
            }
        }
    }

    @Test
    void kafkasOwnScriptsFormatStartAndStop() throws Exception {
        Path properties = directory.resolve("server.properties");
        int port = Ports.free();
        Files.writeString(
                properties,
                String.join(
                        "\n",
                        "process.roles=broker,controller",
                        "node.id=" + NODE_ID,
                        "controller.quorum.bootstrap.servers=localhost:9093",
                        "controller.listener.names=CONTROLLER",
                        "listeners=PLAINTEXT://localhost:" + port + ",CONTROLLER://localhost:0",
                        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                        "log.dirs=" + data(),
                        "http.listener=",
                        SMALL_WAL,
                        ""));
        String file = properties.toString();
        assertRejected(
                Command.run(30, Map.of(), "freshet-server-start.sh", file),
                "is not formatted; run bin/kafka-storage.sh format");
        assertThat(data()).doesNotExist();

        String id = Command.run(30, Map.of(), "kafka-storage.sh", "random-uuid")
                .output()
                .strip();
        assertThat(id).hasSize(22);
        assertThat(Command.run(30, Map.of(), "kafka-storage.sh", "format", "-t", id, "-c", file)
                        .code())
                .isZero();
        assertThat(Command.run(30, Map.of(), "kafka-storage.sh", "info", "-c", file)
                        .output())
                .contains(id, NODE_ID);

        Path logs = directory.resolve("logs");
        Command started =
                Command.run(30, Map.of("LOG_DIR", logs.toString()), "freshet-server-start.sh", "-daemon", file);
        assertThat(started.code()).isZero();
        long pid = Long.parseLong(started.output().replaceAll("(?s).*pid (\\d+);.*", "$1"));
        try {
            Path reported = logs.resolve("freshet.out");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.readString(reported).contains("Ready: node " + NODE_ID));
            Command stopped = Command.run(30, Map.of(), "freshet-server-stop.sh", "--node-id=" + NODE_ID);
            assertThat(stopped.code()).as(stopped.toString()).isZero();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.readString(reported).contains("Stopped"));
        } finally {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    /** Expects exit code 1 and a single line with all the reasons. */
    private static void assertRejected(Command command, String... reasons) {
        assertThat(command.code()).as(command.toString()).isEqualTo(1);
        assertThat(command.errors().lines().filter(line -> !line.contains(" INFO ")))
                .as(command.toString())
                .singleElement()
                .asString()
                .startsWith("freshet: ")
                .contains(reasons);
    }

    /** A launcher under which no file may grow beyond so many MiB. */
    private static List<String> limited(int mebibytes, String... command) {
        List<String> all =
                new ArrayList<>(List.of("bash", "-c", "ulimit -f " + mebibytes * 1024 + "; exec \"$@\"", "limited"));
        all.addAll(Arrays.asList(command));
        return all;
    }

    private Path data() {
        return directory.resolve("data");
    }

    private static String[] small() {
        return new String[] {"--override", SMALL_WAL};
    }

    private static Command up(Path data, String... options) throws IOException, InterruptedException {
        return up(Map.of(), data, options);
    }

    private static Command up(Map<String, String> environment, Path data, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Command.script("freshet"), "up", "--data", data.toString()));
        List<String> given = Arrays.asList(options);
        for (String port : List.of("--port", "--http-port")) {
            if (!given.contains(port)) {
                command.addAll(List.of(port, "0"));
            }
        }
        command.addAll(List.of("--override", SMALL_WAL));
        command.addAll(given);
        return Command.exec(45, environment, command);
    }
}
