// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a Java process with this one's classes, for work that is not sensitive to latency. */
public final class BackgroundJvm {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundJvm.class);

    /** Under Linux's batch policy a thread has the normal weight, but does not preempt others when it wakes up. It needs no privileges. */
    private static final List<String> BATCH_POLICY = List.of("chrt", "--batch", "0");

    /** Options that the JVM reads before any code runs. Others may hold secrets, or name ports and files that are this process's. */
    private static final Pattern EARLY_OPTION = Pattern.compile(
            "(--add-|--enable-native|--sun-misc|-XX:TieredStopAtLevel|-XX:ReservedCodeCacheSize|-D(java|user|file|sun)\\.).*");

    private static final List<String> OPTION_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /**
     * GC pauses are harmless in this JVM, so it uses the collector with the lowest CPU and memory cost. Standard output is reserved for
     * calls.
     */
    private static final List<String> OPTIONS = List.of(
            "-Xms32m",
            "-XX:+UseSerialGC",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "-Xlog:all=warning:stderr",
            LogRelay.OPTION);

    private BackgroundJvm() {}

    /** What it logs goes to this process's log. UNAVAILABLE if it cannot be started. */
    public static Process start(Class<?> main, boolean exitsOnOutOfMemory) {
        List<String> command = new ArrayList<>(batchPolicy());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(EARLY_OPTION.asMatchPredicate())
                .forEach(command::add);
        command.addAll(OPTIONS);
        if (exitsOnOutOfMemory) {
            command.add("-XX:+ExitOnOutOfMemoryError");
        }
        command.add("-Xmx" + heapMib() + "m");
        command.add(main.getName());

        ProcessBuilder builder = new ProcessBuilder(command);
        OPTION_VARIABLES.forEach(builder.environment()::remove);
        builder.environment().put("CLASSPATH", classPath(main));
        try {
            Process process = builder.start();
            Threads.newThread("freshet-table-writer", () -> LogRelay.copy(process.getErrorStream()))
                    .start();
            return process;
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot start the table writer process: " + e.getMessage()
                            + "; allow the broker to start child processes, or set table.writer.process=false",
                    e);
        }
    }

    /** The share of a memory limit that the start script reserved, or else as much as this process has. */
    private static long heapMib() {
        long reserved = Long.getLong("freshet.table.writer.heap.mib", 0);
        return reserved > 0 ? reserved : Runtime.getRuntime().maxMemory() >> 20;
    }

    /** The system properties of this process, for the other one to take over unless it has them. */
    public static Map<String, String> systemProperties() {
        return System.getProperties().stringPropertyNames().stream()
                .filter(name -> !name.startsWith("log4j"))
                .collect(Collectors.toMap(name -> name, name -> System.getProperty(name, "")));
    }

    /** The start of the command line; empty if the policy is not available. */
    private static List<String> batchPolicy() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return List.of();
        }
        List<String> trial =
                Stream.concat(BATCH_POLICY.stream(), Stream.of("true")).toList();
        if (succeeds(trial)) {
            return BATCH_POLICY;
        }
        LOG.info(
                "The table writer runs with the broker's scheduling policy, which may increase client latency. To use"
                        + " the batch policy, install or allow this command: {}",
                String.join(" ", trial));
        return List.of();
    }

    private static boolean succeeds(List<String> command) {
        try {
            return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    /** In a server the libraries of tables have a class loader of their own. */
    private static String classPath(Class<?> main) {
        List<String> paths = new ArrayList<>(List.of(System.getProperty("java.class.path")));
        if (main.getClassLoader() instanceof URLClassLoader loader) {
            Stream.of(loader.getURLs())
                    .forEach(
                            url -> paths.add(Path.of(URI.create(url.toString())).toString()));
        }
        return String.join(File.pathSeparator, paths);
    }
}
