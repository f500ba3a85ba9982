// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The process of {@code tests/clients/serve_iceberg.py}. Thread-safe. */
final class PyIceberg implements AutoCloseable {
    static final Path PYTHON = Path.of("target", "pyiceberg", "bin", "python").toAbsolutePath();

    private final Process process;

    /** @param snapshotId 0 if the snapshot is PyIceberg's own, which has no offsets to roll back to */
    record Contents(long snapshotId, Column schema, List<JsonNode> rows, JsonNode properties) {}

    PyIceberg(Path logFile) throws IOException {
        process = new ProcessBuilder(PYTHON.toString(), "-B", "clients/serve_iceberg.py")
                .redirectError(logFile.toFile())
                .start();
    }

    /** A table that does not exist has no rows. */
    Contents read(String http, String table) throws IOException {
        JsonNode result = call(http, table, "read");
        return new Contents(
                result.path("snapshot").asLong(),
                new Column(result.path("schema")),
                result.path("rows").valueStream().toList(),
                result.path("properties"));
    }

    synchronized JsonNode call(String http, String table, String action, Object... arguments) throws IOException {
        BufferedWriter requests = process.outputWriter(StandardCharsets.UTF_8);
        requests.write(Json.of(List.of("http://" + http + "/iceberg", table, action, arguments)) + "\n");
        requests.flush();
        JsonNode response = Json.parse(Objects.requireNonNull(
                process.inputReader(StandardCharsets.UTF_8).readLine(), "PyIceberg has exited"));
        if (!response.has("result")) {
            throw new AssertionError("PyIceberg failed to " + action + " " + table + ": "
                    + response.path("error").asText());
        }
        return response.path("result");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
