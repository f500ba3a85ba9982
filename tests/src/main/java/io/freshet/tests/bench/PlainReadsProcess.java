// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@link PlainReads} in its own JVM, so that its CPU time excludes the store's. Used by one thread. */
public final class PlainReadsProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    /** @param jvm further JVM options */
    PlainReadsProcess(String uri, long bytes, List<String> jvm, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Dlog4j2.configurationFile=" + System.getProperty("log4j2.configurationFile"),
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(jvm);
        command.addAll(List.of(PlainReadsProcess.class.getName(), uri, Long.toString(bytes)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
        builder.environment().putAll(Store.CREDENTIALS);
        this.process = builder.start();
        this.log = log;
        nextNumber();
    }

    /** Arguments: store URI, bytes. Prints a number when it is ready, and then downloads the objects for each byte of input. */
    public static void main(String[] arguments) throws Exception {
        try (PlainReads reads = new PlainReads(arguments[0])) {
            var objects = reads.oldestObjects(Long.parseLong(arguments[1]));
            System.out.println(objects.size());
            while (System.in.read() >= 0) {
                System.out.println(reads.read(objects));
            }
        }
    }

    long pid() {
        return process.pid();
    }

    /** Downloads the objects and returns their total size. */
    long read() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return nextNumber();
    }

    private long nextNumber() throws IOException {
        String line;
        while ((line = process.inputReader(StandardCharsets.UTF_8).readLine()) != null) {
            if (line.matches("\\d+")) {
                return Long.parseLong(line);
            }
        }
        throw new IOException("The plain GETs failed; see " + log);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
