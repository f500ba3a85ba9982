// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A program in a JVM of its own, started from a file of properties. It writes beside that file, to {@code program.log}. */
public final class JavaProgram implements AutoCloseable {
    private final List<String> command;
    private final Path log;
    private Process process;

    private JavaProgram(List<String> command, Path log) throws IOException {
        this.command = command;
        this.log = log;
        this.process = launch();
    }

    /** Starts {@code mainClass} on this JVM's class path. */
    public static JavaProgram start(Path directory, String mainClass, Map<String, String> properties)
            throws IOException {
        String classPath = System.getProperty("java.class.path");
        String file = write(directory, properties).toString();
        return new JavaProgram(
                List.of(java(), "-Xmx512m", "-Dlog4j2.level=INFO", "-cp", classPath, mainClass, file),
                directory.resolve("program.log"));
    }

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    static Path write(Path directory, Map<String, String> properties) throws IOException {
        Path file = Files.createDirectories(directory).resolve("program.properties");
        Properties values = new Properties();
        values.putAll(properties);
        try (Writer writer = Files.newBufferedWriter(file)) {
            values.store(writer, null);
        }
        return file;
    }

    private Process launch() throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Fails if the program has exited unexpectedly. */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new IllegalStateException("The program has ended; see " + log);
        }
    }

    /** kill -9, and a new process at once. */
    public void killAndStart() throws IOException {
        close();
        process = launch();
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
