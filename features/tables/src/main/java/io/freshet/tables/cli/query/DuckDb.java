// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * DuckDB's library. The distribution does not bring its 80 MB: it is taken from the class path or the user's cache, where Maven puts it
 * when it is needed first.
 */
final class DuckDb {
    private static final String VERSION = "2.0.1.0";
    static final String FILE = "duckdb_jdbc-" + VERSION + ".jar";

    private static final String DRIVER = "org.duckdb.DuckDBDriver";
    private static final String COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy";

    private final Path directory;
    private final List<String> maven;
    private final Consumer<String> progress;

    /**
     * @param directory where the library is, or will be
     * @param maven the command that runs Maven
     * @param progress hears what takes long
     */
    DuckDb(Path directory, List<String> maven, Consumer<String> progress) {
        this.directory = directory;
        this.maven = List.copyOf(maven);
        this.progress = progress;
    }

    /** With the user's cache, and Maven as the user has it. */
    static DuckDb ofUser(Consumer<String> progress) {
        String cache = System.getenv("XDG_CACHE_HOME");
        Path directory = cache == null || cache.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".cache", "freshet")
                : Path.of(cache, "freshet");
        return new DuckDb(directory, List.of("mvn"), progress);
    }

    /** An empty database in memory, which loads nothing from anywhere. */
    Connection open() {
        Properties settings = new Properties();
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        try {
            Driver driver = driver();
            Connection opened = driver.connect("jdbc:duckdb:", settings);
            if (opened == null) {
                throw new SQLException("the driver does not accept the URL jdbc:duckdb:");
            }
            return opened;
        } catch (SQLException | ReflectiveOperationException | IOException | LinkageError e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to start DuckDB: " + e.getMessage() + "; delete " + directory.resolve(FILE)
                            + " if it is corrupt, and retry",
                    e);
        }
    }

    private Driver driver() throws ReflectiveOperationException, IOException {
        ClassLoader loader = DuckDb.class.getClassLoader();
        if (loader.getResource(DRIVER.replace('.', '/') + ".class") == null) {
            Path library = directory.resolve(FILE);
            if (!Files.isRegularFile(library)) {
                fetch(library);
            }
            loader = new URLClassLoader(new URL[] {library.toUri().toURL()}, loader);
        }
        return (Driver)
                Class.forName(DRIVER, true, loader).getDeclaredConstructor().newInstance();
    }

    /** Uses a temporary directory, so that an interrupted copy is never mistaken for a complete one. */
    void fetch(Path library) throws IOException {
        Path part;
        try {
            part = Files.createTempDirectory(Files.createDirectories(directory), "fetching");
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write to " + directory + " to download DuckDB. If this user has no home directory, set"
                            + " JAVA_TOOL_OPTIONS=-Duser.home=DIRECTORY, which also applies to Maven",
                    e);
        }
        Path fetched = part.resolve(FILE);
        try {
            progress.accept("Downloading DuckDB with Maven (80 MB, first use only, to " + directory + ") ...");
            @Nullable String problem = run(part);
            if (problem != null || !Files.isRegularFile(fetched)) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "Queries require DuckDB, but " + (problem == null ? "Maven did not download it" : problem)
                                + ". Copy the file "
                                + FILE + " (org.duckdb:duckdb_jdbc:" + VERSION + ", from any Maven repository) into "
                                + directory
                                + " and retry");
            }
            Files.move(fetched, library, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fetched);
            Files.deleteIfExists(part);
        }
    }

    /** What went wrong; null if nothing did. Maven's own words go to standard error. */
    private @Nullable String run(Path to) {
        List<String> command = new java.util.ArrayList<>(maven);
        command.addAll(List.of(
                "-B",
                "-q",
                "-Dstyle.color=never",
                COPY,
                "-Dartifact=org.duckdb:duckdb_jdbc:" + VERSION,
                "-DoutputDirectory=" + to,
                "-Dmdep.useBaseVersion=true"));
        try {
            Process process = new ProcessBuilder(command)
                    .directory(to.toFile()) // no project is there that Maven could take for ours
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            try (java.io.BufferedReader output = process.inputReader()) {
                output.lines()
                        .map(line ->
                                line.replace("\u001b[0m", "")) // some Maven builds reset colors even when they are off
                        .filter(line -> !line.isBlank())
                        .forEach(progress);
            }
            int code = process.waitFor();
            return code == 0 ? null : "Maven failed to download it (exit code " + code + ")";
        } catch (IOException e) {
            return "Maven (mvn) is not available to download it";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the download was interrupted";
        }
    }
}
