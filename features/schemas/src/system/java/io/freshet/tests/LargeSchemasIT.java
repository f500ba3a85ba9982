// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.metadata.RegistryObjects;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A commit of the schema registry that the controller or a follower could not receive would block all later ones. */
@Slow.Registry
@LongRun
@Timeout(180)
class LargeSchemasIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int BROKERS = 3;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void commitsOfAlmostTheMaximumSizeReachEveryBroker(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, BROKERS, Map.of("http.listener", "127.0.0.1:0"))) {
            for (int id = 1; id <= BROKERS; id++) {
                String body = JSON.writeValueAsString(Map.of("schemaType", "PROTOBUF", "schema", text(id), "id", id));
                send(cluster, id, "POST", "/subjects/s" + id + "/versions?import=true", body);
                assertThat(Files.size(directory.resolve("objects").resolve(RegistryObjects.key(id))))
                        .isGreaterThan(4_100_000);
            }
            for (int broker = 1; broker <= BROKERS; broker++) {
                for (int id = 1; id <= BROKERS; id++) {
                    JsonNode found = send(cluster, broker, "GET", "/schemas/ids/" + id, "");
                    assertThat(found.path("schema").asText().equals(text(id)))
                            .as("broker %d has schema %d", broker, id)
                            .isTrue();
                }
            }
        }
    }

    /** A control character is stored as six bytes. */
    private static String text(int id) {
        return "syntax = \"proto3\";\n// " + "\u0001".repeat(690_000) + "\nmessage M" + id + " { int32 a = 1; }\n";
    }

    private JsonNode send(EmbeddedCluster cluster, int broker, String method, String path, String body)
            throws Exception {
        String address = cluster.server(broker).httpAddress().orElseThrow();
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/registry" + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return JSON.readTree(response.body());
    }
}
