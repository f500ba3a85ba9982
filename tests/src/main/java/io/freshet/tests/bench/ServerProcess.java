// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;

/** A server in a process of its own, with its CPU time. */
final class ServerProcess implements AutoCloseable {
    private final String name;
    private final Process process;
    private final String bootstrap;

    private ServerProcess(String name, Process process, String bootstrap) {
        this.name = name;
        this.process = process;
        this.bootstrap = bootstrap;
    }

    /** Starts {@code command} with its output in {@code log}, and waits until it responds to Kafka requests. */
    static ServerProcess start(String name, List<String> command, Map<String, String> environment, Path log, int port)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        ServerProcess server = new ServerProcess(name, process, "127.0.0.1:" + port);
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (!isListening(port) || !server.responds()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                server.close();
                throw new IOException(name + " did not start; see " + log);
            }
            process.waitFor(100, TimeUnit.MILLISECONDS);
        }
        return server;
    }

    /** {@code freshet up} of the distribution {@code home}, with its data and its log below {@code work}. */
    static ServerProcess up(Path home, Path work, int port, int httpPort) throws IOException, InterruptedException {
        return up(home, work, port, httpPort, Map.of(), List.of());
    }

    /** The same with further options. */
    static ServerProcess up(
            Path home, Path work, int port, int httpPort, Map<String, String> environment, List<String> options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                home.resolve("bin/freshet").toString(),
                "up",
                "--data",
                work.resolve("data").toString(),
                "--port",
                Integer.toString(port),
                "--http-port",
                Integer.toString(httpPort)));
        command.addAll(options);
        return start("freshet", command, environment, work.resolve("freshet.log"), port);
    }

    /** Checked first, because the admin client logs a warning for every refused connection. */
    private static boolean isListening(int port) {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private boolean responds() throws InterruptedException {
        Properties properties = new Properties();
        properties.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        properties.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, "2000");
        properties.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, "2000");
        try (Admin admin = Admin.create(properties)) {
            return !admin.describeCluster().nodes().get(2, TimeUnit.SECONDS).isEmpty();
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            return false;
        }
    }

    String name() {
        return name;
    }

    String bootstrap() {
        return bootstrap;
    }

    long pid() {
        return process.pid();
    }

    /** A free port of the loopback interface. */
    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** User and system CPU seconds of the process so far. */
    double cpuSeconds() {
        return MachineCpu.processSeconds(process.pid());
    }

    /** The largest resident set size that the process has had. */
    long peakResidentBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(Duration.ofSeconds(30).toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
