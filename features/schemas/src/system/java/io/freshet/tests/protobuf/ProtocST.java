// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry accepts the files of public APIs that protoc accepts, and derives the same descriptors from them. */
@LongRun
@Slow.Registry
@Timeout(1200)
class ProtocST {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path sources;

    private PublicApis apis;
    private EmbeddedCluster cluster;

    private interface FileCheck {
        void run(FileDescriptorProto file) throws Exception;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        apis = new PublicApis();
        cluster = new EmbeddedCluster(directory, 1, Map.of("http.listener", "127.0.0.1:0"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aTextIsServedAsTheDescriptorOfProtocAndIsFoundByIt() throws Exception {
        apis.extract(sources);
        List<FileDescriptorProto> files = apis.compile(sources);
        DescriptorComparison comparison = new DescriptorComparison(files);

        assertThat(files.size()).isGreaterThan(1_000);
        checkEach("texts", files, file -> {
            int id = post(file, "/versions", Files.readString(sources.resolve(file.getName())));
            byte[] served = Base64.getDecoder().decode(schema(id, "?format=serialized"));
            comparison.assertEqual(FileDescriptorProto.parseFrom(served), file);
            assertThat(post(file, "", base64(file))).isEqualTo(id);
        });
    }

    @Test
    void aDescriptorIsServedAsATextThatProtocCompilesToIt() throws Exception {
        List<FileDescriptorProto> files = apis.googleAds();
        DescriptorComparison comparison = new DescriptorComparison(files);

        assertThat(files.size()).isGreaterThan(800);
        checkEach("descriptors", files, file -> {
            Path source = sources.resolve(file.getName());
            Files.createDirectories(source.getParent());
            Files.writeString(source, schema(post(file, "/versions", base64(file)), ""));
        });
        Map<String, FileDescriptorProto> compiled = new HashMap<>();
        apis.compile(sources).forEach(file -> compiled.put(file.getName(), file));
        checkEach(
                "printed texts",
                files,
                file -> comparison.assertEqual(Objects.requireNonNull(compiled.get(file.getName())), file));
    }

    private static void checkEach(String what, List<FileDescriptorProto> files, FileCheck check) throws Exception {
        List<String> failures = new ArrayList<>();
        for (FileDescriptorProto file : files) {
            try {
                check.run(file);
            } catch (AssertionError e) {
                failures.add(file.getName() + ": " + e.getMessage());
            }
        }
        System.out.printf("%d of %d %s passed%n", files.size() - failures.size(), files.size(), what);
        assertThat(failures).isEmpty();
    }

    /** Registers or looks up a schema, and returns its ID. Like a serializer, it has no references to the standard files. */
    private int post(FileDescriptorProto file, String suffix, String schema) throws Exception {
        List<Map<String, Object>> references = file.getDependencyList().stream()
                .filter(name -> !name.startsWith("google/protobuf/") && !name.startsWith("google/type/"))
                .map(name -> Map.<String, Object>of("name", name, "subject", name, "version", 1))
                .toList();
        String body =
                JSON.writeValueAsString(Map.of("schemaType", "PROTOBUF", "schema", schema, "references", references));
        return send("POST", "/subjects/" + file.getName().replace("/", "%2F") + suffix, body)
                .path("id")
                .asInt();
    }

    private String schema(int id, String query) throws Exception {
        return send("GET", "/schemas/ids/" + id + query, "").path("schema").asText();
    }

    private JsonNode send(String method, String path, String body) throws Exception {
        String address = cluster.server(1).httpAddress().orElseThrow();
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/registry" + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).withFailMessage(response::body).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private static String base64(FileDescriptorProto file) {
        return Base64.getEncoder().encodeToString(file.toByteArray());
    }
}
