// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Apache Spark in a separate process, because it needs other versions of the server's libraries. Used by one thread. */
final class Spark implements AutoCloseable {
    private static final Path PROJECT = Path.of("clients", "spark").toAbsolutePath();
    private static final Path JARS = Path.of("target", "spark", "lib").toAbsolutePath();

    private final Process process;
    private final Writer statements;
    private final BufferedReader results;
    private final Path log;

    /** Spark has rejected a statement. */
    static final class StatementException extends IOException {
        StatementException(String message) {
            super(message);
        }
    }

    /** Resolves Spark's jars with Maven. */
    static void install() throws IOException, InterruptedException {
        Command maven = Command.exec(
                900,
                Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"),
                List.of(
                        "mvn",
                        "-B",
                        "-q",
                        "-f",
                        PROJECT.resolve("pom.xml").toString(),
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                        "-DoutputDirectory=" + JARS));
        assertThat(maven.code()).as("%s", maven).isZero();
    }

    Spark(String catalogUri, Path directory) throws IOException {
        log = Files.createDirectories(directory).resolve("spark.log");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1500m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ReservedCodeCacheSize=240m",
                        "-XX:+UseSerialGC",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens=java.base/sun.util.calendar=ALL-UNNAMED",
                        "--add-opens=java.base/java.lang.invoke=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        JARS + "/*",
                        PROJECT.resolve("SparkSql.java").toString(),
                        catalogUri)
                .directory(directory.toFile())
                .redirectError(log.toFile());
        builder.environment().put("SPARK_LOCAL_IP", "127.0.0.1");
        process = builder.start();
        statements = process.outputWriter(UTF_8);
        results = process.inputReader(UTF_8);
    }

    /** Returns the rows as JSON. */
    List<String> sql(String statement) throws IOException {
        statements.write(statement + "\n");
        statements.flush();
        List<String> rows = new ArrayList<>();
        for (String line = results.readLine(); line != null; line = results.readLine()) {
            if (line.equals("done")) {
                return rows;
            }
            if (line.startsWith("failed")) {
                throw new StatementException(statement + ": " + line);
            }
            rows.add(line);
        }
        throw new IOException("Spark has exited:\n" + Files.readString(log));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
