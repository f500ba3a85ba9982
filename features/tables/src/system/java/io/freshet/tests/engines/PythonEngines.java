// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The engines of {@code tests/clients/dump_iceberg.py}. */
final class PythonEngines {
    private PythonEngines() {}

    /** Polars fails on a position delete file that refers to several data files. */
    static List<String> readersOf(Topic topic) {
        return topic == Topic.ACCOUNTS ? List.of("pyiceberg", "duckdb") : List.of("pyiceberg", "polars", "duckdb");
    }

    static void install() throws IOException, InterruptedException {
        run(path("clients/install-python.sh"), "engines");
    }

    /** Returns the rows as JSON. */
    static List<String> read(String engine, String catalogUri, String table, long snapshotId)
            throws IOException, InterruptedException {
        String python = path("target/engines/bin/python");
        return run(python, path("clients/dump_iceberg.py"), catalogUri, engine, table, Long.toString(snapshotId))
                .lines()
                .toList();
    }

    /** Runs steps of {@code tests/clients/change_iceberg.py}. */
    static void change(String catalogUri, String table, String... steps) throws IOException, InterruptedException {
        Stream<String> command =
                Stream.of(path("target/engines/bin/python"), path("clients/change_iceberg.py"), catalogUri, table);
        run(Stream.concat(command, Stream.of(steps)).toArray(String[]::new));
    }

    private static String path(String relative) {
        return Path.of(relative).toAbsolutePath().toString();
    }

    private static String run(String... words) throws IOException, InterruptedException {
        Command command = Command.exec(900, Map.of(), List.of(words));
        assertThat(command.code())
                .as("%s: %s", List.of(words), command.errors())
                .isZero();
        return command.output();
    }
}
