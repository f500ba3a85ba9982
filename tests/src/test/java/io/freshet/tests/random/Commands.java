// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs subcommands of {@code freshet} in this JVM, and calls the HTTP API. */
final class Commands {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Commands() {}

    record Result(String command, int code, JsonNode json, String errors) {
        Result expect(Integer... codes) {
            if (!List.of(codes).contains(code)) {
                throw new AssertionError("Expected the exit code " + List.of(codes) + ", but " + this);
            }
            return this;
        }

        @Override
        public String toString() {
            return command + " exited with " + code + ": " + json + "\n" + errors;
        }
    }

    static Result storage(String... arguments) throws IOException {
        return run(new StorageCommand(), arguments);
    }

    static Result run(Object command, String... arguments) throws IOException {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int code = new CommandLine(command)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(errors))
                .execute(Stream.concat(Stream.of(arguments), Stream.of("--output", "json"))
                        .toArray(String[]::new));
        return new Result(String.join(" ", arguments), code, JSON.readTree(output.toString()), errors.toString());
    }

    static List<LostRecords> lost(JsonNode report) {
        return List.of(JSON.convertValue(report.required("lost"), LostRecords[].class));
    }

    static JsonNode get(Cluster cluster, String path) throws IOException {
        return response(connect(cluster, path));
    }

    static JsonNode post(Cluster cluster, String path, Map<String, String> body) throws IOException {
        URLConnection connection = connect(cluster, path);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        JSON.writeValue(connection.getOutputStream(), body);
        return response(connection);
    }

    static void delete(Cluster cluster, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) connect(cluster, path);
        connection.setRequestMethod("DELETE");
        response(connection);
    }

    private static URLConnection connect(Cluster cluster, String path) throws IOException {
        URLConnection connection =
                URI.create("http://" + cluster.http(1) + path).toURL().openConnection();
        connection.setRequestProperty("Accept", "application/json");
        connection.setReadTimeout((int) Target.TIMEOUT.toMillis());
        return connection;
    }

    private static JsonNode response(URLConnection connection) throws IOException {
        try (InputStream body = connection.getInputStream()) {
            return JSON.readTree(body);
        }
    }

    /** Gives the commands the credentials of the test's stores, until the result is closed. */
    static Closeable useCredentials() {
        Properties before = (Properties) System.getProperties().clone();
        Map<String, String> names =
                Map.of("aws.accessKeyId", "AWS_ACCESS_KEY_ID", "aws.secretAccessKey", "AWS_SECRET_ACCESS_KEY");
        names.forEach((name, variable) -> System.setProperty(name, Store.CREDENTIALS.get(variable)));
        return () ->
                names.keySet().forEach(name -> System.getProperties().compute(name, (key, value) -> before.get(key)));
    }
}
