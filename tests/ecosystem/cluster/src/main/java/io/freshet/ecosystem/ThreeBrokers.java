// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Three brokers of the distribution, run on this machine as a user does: {@code freshet up --brokers 3}. Used by one thread. */
public final class ThreeBrokers implements AutoCloseable {
    private static final String ADDRESSES = "Kafka clients";
    private static final Pattern HTTP = Pattern.compile("http://([\\w.]+:\\d+)");

    private final Path directory;
    private final Process up;
    private final String bootstrap;
    private final String http;

    private ThreeBrokers(Path directory, Process up, String bootstrap, String http) {
        this.http = http;
        this.directory = directory;
        this.up = up;
        this.bootstrap = bootstrap;
    }

    /** Returns when all three serve. */
    public static ThreeBrokers start(Path directory) throws IOException {
        Process up = freshet(
                        "up",
                        "--brokers",
                        "3",
                        "--port",
                        "0",
                        "--http-port",
                        "0",
                        "--data",
                        directory.toString(),
                        // A busy machine must not take living brokers for dead.
                        "--override",
                        "broker.session.timeout.ms=9000")
                .redirectErrorStream(true)
                .start();
        List<String> reported = new ArrayList<>();
        String addresses = "";
        BufferedReader output = new BufferedReader(new InputStreamReader(up.getInputStream(), StandardCharsets.UTF_8));
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            reported.add(line);
            if (line.strip().startsWith(ADDRESSES)) {
                addresses = line.strip().substring(ADDRESSES.length()).strip();
            }
            Matcher http = HTTP.matcher(line);
            if (!addresses.isEmpty() && http.find()) {
                return new ThreeBrokers(directory, up, addresses, http.group(1));
            }
        }
        throw new IOException("The brokers did not start: " + reported);
    }

    private static ProcessBuilder freshet(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(
                Path.of(System.getProperty("freshet.dist"), "bin", "freshet").toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    public String bootstrap() {
        return bootstrap;
    }

    /** kill -9 of broker 1, 2 or 3. */
    public void kill(int id) throws IOException, InterruptedException {
        run("broker", "kill", Integer.toString(id), "--data", directory.toString());
    }

    /** Host and port of broker 1's HTTP listener. */
    public String http() {
        return http;
    }

    /** The output of {@code freshet query}, as JSON. */
    public String query(String sql) throws IOException, InterruptedException {
        return run("query", "--http", http, "--output", "json", "--limit", "0", sql);
    }

    /** Runs a command of {@code freshet}, and returns its output. Fails unless it exits with 0. */
    public String run(String... arguments) throws IOException, InterruptedException {
        Path errors = directory.resolveSibling("command-errors.log");
        Process process = freshet(arguments).redirectError(errors.toFile()).start();
        String reported = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", arguments) + ": " + reported + Files.readString(errors));
        }
        return reported;
    }

    @Override
    public void close() {
        up.destroy();
        try {
            if (!up.waitFor(90, TimeUnit.SECONDS)) {
                throw new IllegalStateException("The brokers in " + directory + " do not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
