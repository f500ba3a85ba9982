// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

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

/** A MySQL server with an empty data directory. It runs the program in the environment variable MYSQLD, or mysqld from the PATH. */
final class MySql implements AutoCloseable {
    static final String USER = "root";

    private final Path directory;
    private final int port = Ports.free();
    private final Process server;

    MySql(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        if (start("--initialize-insecure").waitFor() != 0) {
            throw new IOException(Files.readString(directory.resolve("mysqld.log")));
        }
        server = start(
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + directory.resolve("socket"),
                "--mysqlx=OFF",
                "--default-time-zone=+00:00",
                "--sync-binlog=0",
                "--innodb-flush-log-at-trx-commit=0");
    }

    private Process start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getenv().getOrDefault("MYSQLD", "mysqld"),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + directory.resolve("data")));
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("mysqld.log").toFile())
                    .start();
        } catch (IOException e) {
            throw new IOException("Install MySQL (conda-forge's mysql-server), and set MYSQLD to its mysqld", e);
        }
    }

    int port() {
        return port;
    }

    /** Connects to the database shop. Waits while the server starts. */
    Connection connect() {
        String url = "jdbc:mysql://127.0.0.1:" + port + "/shop?createDatabaseIfNotExist=true";
        return await("MySQL")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> DriverManager.getConnection(url, USER, ""), Objects::nonNull);
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
    }
}
