// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code freshet up} of a packaged distribution: one node, or a local cluster with the option {@code --brokers} or {@code --zones}. */
public final class FreshetProcess extends ServerProcess {
    private static final String HEAP = "-Xms256m -Xmx768m -XX:MaxDirectMemorySize=2500m";
    private static final Pattern HTTP = Pattern.compile("://([\\w.]+:\\d+)/readyz");
    private static final int MAX_NODES = 32;
    private static boolean needsTraining = true;

    private final Path data;
    private final int port;
    private final List<ServerLog> nodeLogs;
    private boolean stopsOnClose;
    private long readyNanos;

    private FreshetProcess(
            List<String> freshet,
            Path data,
            int port,
            int httpPort,
            Map<String, String> environment,
            List<String> options) {
        super(
                "localhost:" + port,
                data.resolveSibling(data.getFileName() + ".log"),
                environment,
                Stream.of(
                                freshet,
                                List.of(
                                        "up",
                                        "--data",
                                        data.toString(),
                                        "--port",
                                        "" + port,
                                        "--http-port",
                                        "" + httpPort),
                                options)
                        .flatMap(List::stream)
                        .toList());
        this.data = data;
        this.port = port;
        nodeLogs = IntStream.rangeClosed(1, MAX_NODES)
                .mapToObj(id -> new ServerLog(data.resolve("node-" + id).resolve("server.log")))
                .toList();
    }

    /** Starts a server with a small heap on {@code data} and a free port, and waits until it serves. */
    public static FreshetProcess start(Path data, String... options) {
        return start(data, Map.of(), options);
    }

    public static FreshetProcess start(Path data, Map<String, String> environment, String... options) {
        return startBy(List.of(), data, environment, options);
    }

    /** @param launcher a command that runs its arguments in its own process */
    public static FreshetProcess startBy(
            List<String> launcher, Path data, Map<String, String> environment, String... options) {
        List<String> freshet = new ArrayList<>(launcher);
        freshet.add(Command.script("freshet"));
        Map<String, String> variables = new HashMap<>(environment);
        variables.putIfAbsent("KAFKA_HEAP_OPTS", HEAP);
        FreshetProcess server = new FreshetProcess(freshet, data, Ports.free(), 0, variables, List.of(options));
        server.start();
        return server;
    }

    /** Starts the distribution {@code home} on {@code work/data} with its default heap. Closing it is a clean shutdown. */
    public static FreshetProcess forBenchmark(
            Path home, Path work, int port, int httpPort, Map<String, String> environment, List<String> options) {
        List<String> freshet = List.of(home.resolve("bin/freshet").toString());
        FreshetProcess server = new FreshetProcess(freshet, work.resolve("data"), port, httpPort, environment, options);
        server.start();
        server.stopsOnClose = true;
        return server;
    }

    /** The unpacked distribution of this build. It has a class archive, so that no server creates one during a test. */
    public static synchronized Path distribution() {
        String configured = Objects.requireNonNull(
                System.getProperty("freshet.dist"),
                "Run mvn package, and set -Dfreshet.dist to the distribution in bin/target");
        Path distribution = Path.of(configured).toAbsolutePath().normalize();
        if (needsTraining) {
            needsTraining = false;
            try {
                // Returns immediately if the archive exists, or another test JVM is creating it.
                Command.run(600, Map.of(), "freshet", "train");
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("Cannot run " + distribution + "; run mvn package first", e);
            }
        }
        return distribution;
    }

    /** Starts on the same data and port, and waits until it serves. */
    public void start() {
        long beginNanos = System.nanoTime();
        launch();
        awaitStartup(() -> output().contains("Try, in another terminal"));
        readyNanos = System.nanoTime() - beginNanos;
    }

    public int port() {
        return port;
    }

    /** {@code host:port} of the first node's HTTP listener. */
    public String http() {
        return HTTP.matcher(output()).results().findFirst().orElseThrow().group(1);
    }

    /** The duration of the last start. */
    public long readyMs() {
        return TimeUnit.NANOSECONDS.toMillis(readyNanos);
    }

    /** Kills one node of a local cluster, as a user does. The test must expect "Node N exited". */
    public void kill(int id) throws IOException, InterruptedException {
        Command.run(120, Map.of(), "freshet", "broker", "kill", "" + id, "--data", data.toString())
                .requireSuccess();
    }

    /** The output of {@code freshet query}, as JSON. */
    public String query(String sql) throws IOException, InterruptedException {
        return Command.run(600, Map.of(), "freshet", "query", "--http", http(), "--output", "json", "--limit", "0", sql)
                .requireSuccess();
    }

    /** The process that writes this server's tables, if one runs. */
    public Optional<ProcessHandle> tableWriter() {
        return handle().children().filter(FreshetProcess::isTableWriter).findFirst();
    }

    /** Returns false for a process that has exited, even if it has not been reaped. */
    public static boolean isTableWriter(ProcessHandle process) {
        return process.info().commandLine().orElse("").endsWith(".WriterMain");
    }

    @Override
    protected void checkLogs() {
        super.checkLogs();
        nodeLogs.forEach(ServerLog::check);
    }

    @Override
    public void close() {
        if (stopsOnClose && isAlive()) {
            stop();
            Incidents.takeExcept().forEach(System.err::println);
        }
        super.close();
    }
}
