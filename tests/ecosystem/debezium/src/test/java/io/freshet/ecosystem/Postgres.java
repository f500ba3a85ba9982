// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A PostgreSQL of Debian's package, with a database of its own that allows logical replication. */
final class Postgres implements AutoCloseable {
    static final String USER = "postgres";
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final Path directory;
    private final int port = Ports.free();
    private final Process server;

    /** @param directory an empty one that other users can reach */
    Postgres(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        if (isRoot()) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        if (start("initdb", "-D", "data", "-U", USER, "--auth=trust", "--encoding=UTF8", "--no-sync")
                        .waitFor()
                != 0) {
            throw new IOException(Files.readString(directory.resolve("initdb.log")));
        }
        server = start(
                "postgres", "-D", "data", "-h", "127.0.0.1", "-p", "" + port, "-k", "", "-c", "wal_level=logical");
    }

    /** PostgreSQL cannot run as root. */
    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private Process start(String program, String... arguments) throws IOException {
        assertThat(VERSIONS).as("PostgreSQL (Debian package postgresql)").isDirectory();
        List<String> command = new ArrayList<>(
                isRoot() ? List.of("setpriv", "--reuid", USER, "--regid", USER, "--clear-groups") : List.of());
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            command.add(versions.max(Path::compareTo)
                    .orElseThrow()
                    .resolve("bin")
                    .resolve(program)
                    .toString());
        }
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(program + ".log").toFile())
                .start();
    }

    int port() {
        return port;
    }

    /** Waits while it starts. */
    Connection connect() {
        return await("PostgreSQL")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(
                        () -> DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", USER, ""),
                        Objects::nonNull);
    }

    /** Ends once its clients have gone. */
    @Override
    public void close() {
        server.destroy();
        server.onExit().join();
    }
}
