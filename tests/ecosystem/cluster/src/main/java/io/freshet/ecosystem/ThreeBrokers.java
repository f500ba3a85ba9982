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

    private final Path folder;
    private final Process up;
    private final String bootstrap;
    private final String http;

    private ThreeBrokers(Path folder, Process up, String bootstrap, String http) {
        this.http = http;
        this.folder = folder;
        this.up = up;
        this.bootstrap = bootstrap;
    }

    /** Returns when all three serve. */
    public static ThreeBrokers start(Path folder) throws IOException {
        Process up = freshet(
                        "up",
                        "--brokers",
                        "3",
                        "--port",
                        "0",
                        "--http-port",
                        "0",
                        "--data",
                        folder.toString(),
                        // A busy machine must not take living brokers for dead.
                        "--override",
                        "broker.session.timeout.ms=9000")
                .redirectErrorStream(true)
                .start();
        List<String> said = new ArrayList<>();
        String addresses = "";
        BufferedReader output = new BufferedReader(new InputStreamReader(up.getInputStream(), StandardCharsets.UTF_8));
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            said.add(line);
            if (line.strip().startsWith(ADDRESSES)) {
                addresses = line.strip().substring(ADDRESSES.length()).strip();
            }
            Matcher http = HTTP.matcher(line);
            if (!addresses.isEmpty() && http.find()) {
                return new ThreeBrokers(folder, up, addresses, http.group(1));
            }
        }
        throw new IOException("The brokers did not start: " + said);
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
        run("broker", "kill", Integer.toString(id), "--data", folder.toString());
    }

    /** Host and port of broker 1's HTTP listener. */
    public String http() {
        return http;
    }

    /** What {@code freshet query} answers, as JSON. */
    public String query(String sql) throws IOException, InterruptedException {
        return run("query", "--http", http, "--output", "json", "--limit", "0", sql);
    }

    /** Runs a command of {@code freshet}, and returns its output. Fails unless it exits with 0. */
    public String run(String... arguments) throws IOException, InterruptedException {
        Path errors = folder.resolveSibling("command-errors.log");
        Process process = freshet(arguments).redirectError(errors.toFile()).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", arguments) + ": " + said + Files.readString(errors));
        }
        return said;
    }

    @Override
    public void close() {
        up.destroy();
        try {
            if (!up.waitFor(90, TimeUnit.SECONDS)) {
                throw new IllegalStateException("The brokers in " + folder + " do not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
