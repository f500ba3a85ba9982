// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.metadata.RegistryObjects;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A restored or rebuilt cluster has every schema, and assigns no ID again. */
@Timeout(180)
class RestoredSchemasIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> settings = new HashMap<>();

    @TempDir
    Path directory;

    private Path bucket;

    @BeforeEach
    void configure() throws IOException {
        bucket = Files.createDirectory(directory.resolve("bucket"));
        String controller = "127.0.0.1:" + Ports.free();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + controller);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", controller);
        settings.put("storage.uri", bucket.toUri().toString());
        settings.put("wal.lanes", "s3");
        settings.put("wal.lane", "s3");
    }

    @Test
    @Expects("The schema registry object .* is missing")
    void aRestoreFindsTheSchemasThatTheMirrorLacks() throws Exception {
        Path oldMirror = directory.resolve("old-mirror");
        try (EmbeddedServer server = start("lost")) {
            register(server, "first");
        }
        copy(bucket.resolve("meta"), oldMirror);
        Path oldWal = directory.resolve("old-wal");
        copy(bucket.resolve("wal"), oldWal);
        try (EmbeddedServer server = start("lost")) {
            registerMore(server);
        }
        copy(oldMirror, bucket.resolve("meta"));
        copy(oldWal, bucket.resolve("wal"));

        storage(0, "restore", "--config", config("restored"), "--assume-stopped");
        Path log = bucket.resolve(RegistryObjects.PREFIX);
        Path aside = Files.move(log, directory.resolve("aside"));
        try (EmbeddedServer server = start("restored")) {
            assertThat(send(server, 200, "GET", "/subjects", ""))
                    .as("the mirror alone")
                    .isEqualTo("[\"first\"]");
        }
        Files.move(aside, log);

        try (EmbeddedServer server = start("restored")) {
            requireEverySchema(server);
        }
    }

    @Test
    void aRebuildFindsEverySchemaAndFsckReportsLostObjects() throws Exception {
        settings.put("metadata.mirror", "off");
        Path aside = directory.resolve("aside");
        try (EmbeddedServer server = start("lost")) {
            register(server, "first");
            registerMore(server);
            storage(0, "fsck", "--http", server.http());

            Files.move(object(5), aside);
            assertThat(storage(1, "fsck", "--http", server.http())).contains("MISSING", RegistryObjects.key(5));
            Files.move(aside, object(5));
        }
        Files.move(object(2), aside);
        assertThat(storage(1, "fsck", "--rebuild", "--config", config("rebuilt")))
                .contains("MISSING", RegistryObjects.key(2));
        Files.copy(object(3), object(2));
        assertThat(storage(1, "fsck", "--rebuild", "--config", config("rebuilt")))
                .contains("DAMAGED", RegistryObjects.key(2));
        Files.delete(object(2));
        Files.move(aside, object(2));

        storage(0, "fsck", "--rebuild", "--config", config("rebuilt"));

        try (EmbeddedServer server = start("rebuilt")) {
            requireEverySchema(server);
        }
    }

    /** Creates revisions 2 to 5, and deletes the highest ID permanently. */
    private void registerMore(EmbeddedServer server) throws Exception {
        assertThat(register(server, "second")).isEqualTo(2);
        assertThat(register(server, "deleted")).isEqualTo(3);
        send(server, 200, "DELETE", "/subjects/deleted", "");
        send(server, 200, "DELETE", "/subjects/deleted?permanent=true", "");
    }

    private void requireEverySchema(EmbeddedServer server) throws Exception {
        assertThat(send(server, 200, "GET", "/schemas/ids/2", "")).contains("second");
        assertThat(send(server, 200, "GET", "/schemas/ids/1", "")).contains("first");
        assertThat(send(server, 200, "GET", "/subjects", "")).isEqualTo("[\"first\",\"second\"]");
        send(server, 404, "GET", "/schemas/ids/3", "");
        assertThat(register(server, "new")).isEqualTo(4);
    }

    private int register(EmbeddedServer server, String name) throws Exception {
        String schema = "{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[]}";
        String response = send(
                server,
                200,
                "POST",
                "/subjects/" + name + "/versions",
                JSON.writeValueAsString(Map.of("schema", schema)));
        return JSON.readTree(response).path("id").asInt();
    }

    private String send(EmbeddedServer server, int status, String method, String path, String body) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + server.http() + "/registry" + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private EmbeddedServer start(String data) {
        return EmbeddedServer.start(directory.resolve(data), settings);
    }

    private Path object(long revision) {
        return bucket.resolve(RegistryObjects.key(revision));
    }

    private String config(String data) throws IOException {
        Map<String, String> values = new HashMap<>(settings);
        values.put("log.dirs", directory.resolve(data).toString());
        return Files.write(
                        directory.resolve("server.properties"),
                        values.entrySet().stream().map(Object::toString).toList())
                .toString();
    }

    private static String storage(int exitCode, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = new CommandLine(new StorageCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(code).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    /** Replaces {@code target}. */
    private static void copy(Path source, Path target) throws IOException {
        Utils.delete(target.toFile());
        if (Files.exists(source)) {
            try (Stream<Path> files = Files.walk(source)) {
                for (Path file : files.toList()) {
                    Files.copy(file, target.resolve(source.relativize(file)));
                }
            }
        }
    }
}
