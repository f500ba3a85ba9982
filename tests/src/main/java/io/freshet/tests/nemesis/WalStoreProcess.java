// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.bench.Commands;
import io.freshet.tests.bench.StoreProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An S3 server with one bucket, in a process that can be killed, paused and restarted at the same address. Used by one thread. */
public final class WalStoreProcess implements AutoCloseable {
    private static final String BUCKET = "wal";

    /** Below the ports of local clusters and the ephemeral range, so that no connection takes the port of a killed server. */
    private static final int FIRST_PORT = 12_000;

    private static final int PORTS = 3_000;

    /** Ports are used in turn, because the port of a server that is still starting appears to be free. */
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    /** The server writes an object under its key and a UUID, and then links it to its key. */
    private static final String UNFINISHED = ".*-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    private final Path directory;
    private final String host;
    private final int port;
    private @Nullable Process process;

    private WalStoreProcess(Path directory, String host, int port) {
        this.directory = directory;
        this.host = host;
        this.port = port;
    }

    /** Starts the process without waiting for it. The class path of this JVM must contain the tests. */
    public static WalStoreProcess launch(Path directory, String host) throws IOException {
        WalStoreProcess store = new WalStoreProcess(directory, host, freePort(host));
        store.launch();
        return store;
    }

    private static int freePort(String host) throws IOException {
        for (int tries = 1; ; tries++) {
            int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(host))) {
                return socket.getLocalPort();
            } catch (IOException e) {
                if (tries == 100) {
                    throw e;
                }
            }
        }
    }

    private void launch() throws IOException {
        Files.createDirectories(bucket());
        try (Stream<Path> files = Files.walk(bucket())) {
            for (Path file :
                    files.filter(path -> path.toString().matches(UNFINISHED)).toList()) {
                Files.delete(file); // otherwise listed as an object
            }
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(StoreProcess.LIGHT_JVM);
        command.addAll(List.of(
                "-Xmx192m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "io.freshet.tests.WalStoreServer"));
        command.addAll(List.of(directory.toString(), BUCKET, host, Integer.toString(port)));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private Path log() {
        return directory.resolveSibling(directory.getFileName() + ".log");
    }

    /** Waits until the process that was launched last serves requests. Call it once. */
    public void awaitReady() throws IOException {
        if (running().inputReader(StandardCharsets.UTF_8).lines().noneMatch("ready"::equals)) {
            throw new IOException("The S3 server did not start; see " + log());
        }
    }

    private Process running() {
        return Objects.requireNonNull(process, "The S3 server does not run");
    }

    public String endpoint() {
        return "http://" + host + ":" + port;
    }

    public String uri() {
        return "s3://" + BUCKET + "?endpoint=" + endpoint() + "&region=us-east-1&pathStyle=true";
    }

    /** The directory in which each object is a file. */
    public Path bucket() {
        return directory.resolve(BUCKET);
    }

    /** kill -9, and waits for the exit. */
    public void kill() {
        running().destroyForcibly().onExit().join();
        process = null;
    }

    /** Kills the process and deletes all its objects. */
    public void empty() throws IOException {
        kill();
        Commands.delete(bucket());
    }

    /** Starts a killed server, and waits until it serves requests. */
    public void restart() throws IOException {
        launch();
        awaitReady();
    }

    /** SIGSTOP: connections stay open, and nothing responds. */
    void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", "-" + name, Long.toString(running().pid()))
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("The S3 server has exited; see " + log());
        }
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}
