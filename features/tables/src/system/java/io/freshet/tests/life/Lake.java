// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.tables.cli.TableCommand;
import io.freshet.tests.Clients;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine;

/** The broker and the clients that all lives share. Thread-safe, except that nothing may run during a crash. */
final class Lake implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final PyIceberg python;
    private final FreshetProcess broker;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private volatile String http;

    Lake(Path directory) throws IOException {
        python = new PyIceberg(directory.resolve("pyiceberg.log"));
        broker = FreshetProcess.start(directory.resolve("data"), "--override", "table.writer.process=false");
        http = broker.http();
        admin = new Clients(broker.bootstrap()).admin();
        producer = new Clients(broker.bootstrap()).producer(Map.of());
    }

    /** Kills the broker with SIGKILL, and restarts it. */
    void crash(long delayMs) throws InterruptedException {
        Thread.sleep(delayMs); // randomizes the moment within a commit
        broker.kill();
        broker.start();
        http = broker.http();
    }

    String http() {
        return http;
    }

    String bootstrap() {
        return broker.bootstrap();
    }

    PyIceberg python() {
        return python;
    }

    Admin admin() {
        return admin;
    }

    Future<?> send(ProducerRecord<byte[], byte[]> record) {
        return producer.send(record);
    }

    /** Registers a schema for the values of a topic, whether or not it is compatible, and returns its ID. */
    int register(String topic, JsonNode schema) throws IOException, InterruptedException {
        request("PUT", "/registry/config/" + topic + "-value", "{\"compatibility\": \"NONE\"}");
        // On a busy machine, the registry's check can time out.
        return LiveTable.patiently()
                .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("\"error_code\":5000"))
                .until(
                        () -> request("POST", "/registry/subjects/" + topic + "-value/versions", schema.toString()),
                        response -> response.has("id"))
                .path("id")
                .asInt();
    }

    JsonNode request(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http + path))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(method + " " + path + " returned " + response.statusCode() + ": " + response.body());
        }
        return Json.parse(response.body());
    }

    /** Runs {@code freshet table} in this JVM. */
    static Command table(List<String> arguments) {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int code = new CommandLine(new TableCommand())
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(errors, true))
                .execute(arguments.toArray(String[]::new));
        return new Command(code, output.toString(), errors.toString());
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        client.shutdownNow();
        python.close();
        broker.stop();
        broker.close();
    }
}
