// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.MavenJars;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A distributed Kafka Connect worker with the file connectors. All its state is in the topics {@code connect-*}. */
final class ConnectProcess implements AutoCloseable {
    private static final String VERSION = "4.3.1";

    private final String address;
    private final Process process;

    ConnectProcess(Path directory, String bootstrap) throws IOException, InterruptedException {
        Path jars = MavenJars.resolve(
                "connect-" + VERSION,
                "org.apache.kafka:connect-runtime:" + VERSION,
                "org.apache.kafka:connect-file:" + VERSION,
                "org.apache.logging.log4j:log4j-slf4j-impl:2.25.4");
        address = "http://127.0.0.1:" + Ports.free();
        Path settings = Files.writeString(directory.resolve("connect.properties"), """
                bootstrap.servers=%s
                listeners=%s
                group.id=connect-workers
                config.storage.topic=connect-configs
                config.storage.replication.factor=1
                offset.storage.topic=connect-offsets
                offset.storage.replication.factor=1
                status.storage.topic=connect-status
                status.storage.replication.factor=1
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                offset.flush.interval.ms=500
                plugin.discovery=service_load
                """.formatted(bootstrap, address));
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlog4j2.level=WARN",
                        "-cp",
                        jars + "/*",
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("connect.log").toFile()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    void createConnector(String name, Map<String, String> config) throws IOException {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/connectors/" + name + "/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(new ObjectMapper().writeValueAsString(config)))
                .build();
        LinkCommandLine.eventually(() -> {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        });
    }

    /** Stops the worker gracefully, so that it commits its offsets. */
    @Override
    public void close() {
        process.destroy();
        try {
            process.onExit().orTimeout(90, TimeUnit.SECONDS).join();
        } finally {
            process.destroyForcibly();
        }
    }
}
