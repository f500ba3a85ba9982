// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** A distributed worker of Kafka Connect with this JVM's class path. Used by one thread. */
public final class ConnectWorker implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(300);
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("group.id", "workers"),
            Map.entry("config.storage.topic", "connect-configs"),
            Map.entry("offset.storage.topic", "connect-offsets"),
            Map.entry("offset.storage.partitions", "5"),
            Map.entry("status.storage.topic", "connect-status"),
            Map.entry("exactly.once.source.support", "enabled"),
            Map.entry("key.converter", "org.apache.kafka.connect.storage.StringConverter"),
            Map.entry("value.converter", "org.apache.kafka.connect.storage.StringConverter"),
            Map.entry("offset.flush.interval.ms", "1000"),
            Map.entry("plugin.discovery", "only_scan"));

    private final HttpClient http = HttpClient.newHttpClient();
    private final JavaProgram program;
    private final int port;

    private ConnectWorker(JavaProgram program, int port) {
        this.program = program;
        this.port = port;
    }

    public static ConnectWorker start(Path directory, String bootstrap) throws IOException {
        int port = Ports.free();
        Map<String, String> values = new HashMap<>(SETTINGS);
        values.put("bootstrap.servers", bootstrap);
        values.put("listeners", "http://localhost:" + port);
        return new ConnectWorker(
                JavaProgram.start(directory, "org.apache.kafka.connect.cli.ConnectDistributed", values), port);
    }

    /** Makes a connector; waits while the worker starts or looks for its group. */
    public void put(String name, Map<String, String> config) {
        String json = config.entrySet().stream()
                .map(entry -> '"' + entry.getKey() + "\":\"" + entry.getValue() + '"')
                .collect(Collectors.joining(",", "{", "}"));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://localhost:" + port + "/connectors/" + name + "/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build();
        await(name).atMost(TIMEOUT).until(() -> isDone(request));
    }

    private boolean isDone(HttpRequest request) throws InterruptedException {
        program.requireAlive();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 400) {
                throw new IllegalArgumentException(response.body());
            }
            return response.statusCode() / 100 == 2;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** kill -9, and a new process at once. */
    public void killAndStart() throws IOException {
        program.killAndStart();
    }

    @Override
    public void close() {
        program.close();
    }
}
