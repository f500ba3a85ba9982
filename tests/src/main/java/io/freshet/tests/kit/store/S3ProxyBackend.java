// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** S3Proxy, a third-party server that verifies signatures and checksums. Each bucket is a directory. One thread starts and stops it. */
final class S3ProxyBackend implements Backend {
    /** Loaded by name, because it is only on the test class path. */
    private static final String SERVER = "io.freshet.objectstore.testing.S3Server";

    /** The server writes an object under its key and a UUID, and then links it to its key. */
    private static final String UNFINISHED = ".*-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    private final Path directory;
    private final Path bucket;
    private final List<String> jvmOptions;
    private @Nullable AutoCloseable embedded;
    private @Nullable Process process;
    private volatile int port;

    /** @param jvmOptions of a separate process, or empty to run in this JVM */
    S3ProxyBackend(Path directory, String bucket, List<String> jvmOptions) {
        this.directory = directory;
        this.bucket = directory.resolve(bucket);
        this.jvmOptions = jvmOptions;
    }

    Path bucket() {
        return bucket;
    }

    long pid() {
        return Objects.requireNonNull(process, "The S3 server has no process").pid();
    }

    @Override
    public Connection connect() throws IOException {
        return new ServerConnection(port);
    }

    @Override
    public void start() throws IOException {
        Files.createDirectories(bucket);
        port = (jvmOptions.isEmpty() ? embed() : fork()).getPort();
    }

    private URI embed() throws IOException {
        try {
            Class<?> type = Class.forName(SERVER);
            embedded = (AutoCloseable) type.getMethod("start", Path.class).invoke(null, directory);
            return (URI) type.getMethod("endpoint").invoke(embedded);
        } catch (ReflectiveOperationException e) {
            throw new IOException("The S3 server did not start", e);
        }
    }

    private URI fork() throws IOException {
        try (Stream<Path> files = Files.walk(bucket)) {
            for (Path file :
                    files.filter(path -> path.toString().matches(UNFINISHED)).toList()) {
                Files.delete(file); // otherwise listed as an object
            }
        }
        List<String> command = new ArrayList<>(jvmOptions);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), SERVER, directory.toString()));
        Path log = Path.of(directory + ".log");
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return URI.create(process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("http://"))
                .findFirst()
                .orElseThrow(() -> new IOException("The S3 server did not start; see " + log)));
    }

    @Override
    public void stop() throws IOException {
        if (process != null) {
            boolean hasExited = !process.isAlive();
            process.destroyForcibly().onExit().join();
            process = null;
            if (hasExited) {
                throw new IOException("The S3 server exited unexpectedly; see " + directory + ".log");
            }
        } else if (embedded != null) {
            try {
                embedded.close();
                embedded = null;
            } catch (Exception e) {
                throw new IOException("The S3 server did not stop", e);
            }
        }
    }
}
