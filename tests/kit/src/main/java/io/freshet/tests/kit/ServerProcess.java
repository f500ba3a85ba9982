// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A server in its own process, which can be restarted. An exit that was not requested, a stop that hangs or fails, and the errors in the
 * log become {@link Incidents}. Nothing is restarted automatically. Controlled by one thread at a time.
 */
public class ServerProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);
    private static final int LAST_CHARACTERS = 4000;

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    }

    private final String bootstrap;
    private final Path logFile;
    private final ProcessBuilder builder;
    private final Runnable source = this::check;
    private volatile ServerLog log;
    private volatile @Nullable Process process;
    private volatile boolean shouldRun;

    /**
     * Does not start the process.
     *
     * @param bootstrap the address for clients
     * @param logFile receives the output of all starts
     */
    public ServerProcess(String bootstrap, Path logFile, Map<String, String> environment, List<String> command) {
        this.bootstrap = bootstrap;
        this.logFile = logFile;
        this.log = new ServerLog(logFile);
        builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        String leaks = System.getProperty("io.netty.leakDetection.level");
        if (leaks != null) {
            builder.environment()
                    .merge(
                            "KAFKA_OPTS",
                            " -Dio.netty.leakDetection.targetRecords=0 -Dio.netty.leakDetection.level=" + leaks,
                            String::concat);
        }
    }

    /** Runs a command line of the manual in {@code directory}, and waits until it has printed {@code welcome}. */
    public static ServerProcess startInShell(Path directory, String commandLine, Path logFile, String welcome) {
        List<String> command = List.of("bash", "-c", "cd \"$0\" && exec " + commandLine, directory.toString());
        ServerProcess server = new ServerProcess("", logFile, Map.of(), command);
        server.launch();
        server.awaitStartup(() -> server.output().contains(welcome));
        return server;
    }

    /** Starts the process, without waiting until it serves. */
    public final void launch() {
        if (isAlive()) {
            throw new IllegalStateException(this + " is already running");
        }
        unwatch();
        log = new ServerLog(logFile);
        try {
            Files.createDirectories(directory());
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        shouldRun = true;
        Incidents.watch(source);
    }

    /** Waits for a step of the startup. If the process exits first or takes too long, closes it and fails. */
    public final void awaitStartup(BooleanSupplier isReady) {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!isReady.getAsBoolean()) {
            if (!isAlive() || System.nanoTime() > deadlineNanos) {
                AssertionError failure = new AssertionError(describe("did not start"));
                close();
                throw failure;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
        }
    }

    /** SIGKILL, which the children of the process do not receive. */
    public final void kill() {
        check();
        shouldRun = false;
        started().destroyForcibly().onExit().join();
    }

    /** SIGTERM. Returns the exit code, which is an incident unless it is 0. */
    public final int stop() {
        return stop(STOP_TIMEOUT);
    }

    public final int stop(Duration timeout) {
        check();
        started().destroy();
        int code = awaitExit(timeout);
        if (code != 0) {
            Incidents.report(describe("exited with code " + code + " after SIGTERM"));
        }
        return code;
    }

    /** Waits for an exit that the test has caused, and returns the exit code. */
    public final int awaitExit() {
        return awaitExit(STOP_TIMEOUT);
    }

    private int awaitExit(Duration timeout) {
        shouldRun = false;
        started()
                .onExit()
                .completeOnTimeout(started(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (isAlive()) {
            Incidents.report(describe("did not exit within " + timeout.toSeconds() + " s"));
            kill();
        }
        checkLogs();
        return started().exitValue();
    }

    /** @param name such as STOP, CONT or INT */
    public final void signal(String name) throws IOException, InterruptedException {
        Command.exec(60, Map.of(), List.of("sh", "-c", "kill -" + name + " " + pid()))
                .requireSuccess();
    }

    private synchronized void check() {
        checkLogs();
        if (hasCrashed()) {
            shouldRun = false;
            Incidents.report(
                    describe("exited unexpectedly with code " + started().exitValue()));
        }
    }

    protected void checkLogs() {
        log.check();
    }

    /** Ignores what happens from now until the next start, such as the teardown of the server's peers. */
    public final void unwatch() {
        Incidents.unwatch(source);
    }

    /** What happened, followed by the end of the log. */
    public final String describe(String event) {
        String text = output();
        return this + " " + event + Incidents.CONTEXT + text.substring(Math.max(0, text.length() - LAST_CHARACTERS));
    }

    public final boolean hasCrashed() {
        return shouldRun && !isAlive();
    }

    public final boolean isAlive() {
        return process != null && started().isAlive();
    }

    public final ProcessHandle handle() {
        return started().toHandle();
    }

    public final long pid() {
        return started().pid();
    }

    /** User and system time, without that of child processes. */
    public final double cpuSeconds() {
        return started().info().totalCpuDuration().orElseThrow().toMillis() / 1000.0;
    }

    public final String bootstrap() {
        return bootstrap;
    }

    public final Path logFile() {
        return logFile;
    }

    /** The directory of the log file. */
    public final Path directory() {
        return Objects.requireNonNull(logFile.toAbsolutePath().getParent());
    }

    /** What the process has printed since its last start. */
    public final String output() {
        return log.text();
    }

    private Process started() {
        return Objects.requireNonNull(process, () -> this + " was never started");
    }

    /** Kills the process and its children. */
    @Override
    public void close() {
        unwatch();
        shouldRun = false;
        if (isAlive()) {
            List<ProcessHandle> children = started().descendants().toList();
            started().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            started().onExit().join();
        }
    }

    @Override
    public final String toString() {
        return "The server of " + logFile;
    }
}
