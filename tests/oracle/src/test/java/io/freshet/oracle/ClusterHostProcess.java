// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kafka.security.minikdc.MiniKdc;
import org.jspecify.annotations.Nullable;

/**
 * The process that runs our servers, on the class path that the module {@code tests} has written down. It ends with this one: its
 * standard input is closed then. {@code io.freshet.tests.host.ClusterHost} describes its requests.
 */
final class ClusterHostProcess {
    /** The build directory of the {@code tests} module, resolved from this module's directory. */
    private static final Path TESTS = Path.of("..", "target").toAbsolutePath().normalize();

    private static final List<String> JVM_OPTIONS =
            List.of("-Xmx1g", "-XX:MaxDirectMemorySize=2g", "-XX:+UseParallelGC");

    private final PrintStream requests;
    private final BufferedReader responses;
    private final Path log;

    /** Starts it; its log becomes {@code servers.log} in {@code directory}. */
    ClusterHostProcess(Path directory) {
        log = directory.resolve("servers.log");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> command = new ArrayList<>(List.of(java.toString()));
        command.addAll(JVM_OPTIONS);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.matches("-XX:(TieredStopAtLevel|ReservedCodeCacheSize)=.*|-Dio.netty.leakDetection.*"))
                .forEach(command::add);
        command.add("-Djava.security.krb5.conf=" + MiniKdc.configuration());
        // Else the one in Kafka's test jar is found, which cannot be read here.
        command.add("-Dlog4j2.configurationFile="
                + TESTS.resolve("../../config/tools-log4j2.properties").normalize());
        try {
            String classPath = TESTS.resolve("classes")
                    + File.pathSeparator
                    + Files.readString(TESTS.resolve("host.classpath")).trim()
                    + File.pathSeparator
                    + testPlugins();
            command.addAll(List.of("-cp", classPath, "io.freshet.tests.host.ClusterHost"));
            Process process =
                    new ProcessBuilder(command).redirectError(log.toFile()).start();
            requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
            responses = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Tests bring classes of their own for the server, such as principal builders. They stand behind all of the server's. */
    private static String testPlugins() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.matches(
                        ".*(integration-tests-.*|kafka-clients-.*-test|scala-(library|logging).*|kafka_2.13-.*)[.]jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Sends a request and returns the response. */
    synchronized String send(String... request) {
        requests.println(String.join(" ", request));
        @Nullable String response;
        try {
            response = responses.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (response == null || !response.startsWith("ok")) {
            throw new IllegalStateException(String.join(" ", request) + ": " + response + "; see " + log);
        }
        return response.substring("ok".length()).trim();
    }
}
