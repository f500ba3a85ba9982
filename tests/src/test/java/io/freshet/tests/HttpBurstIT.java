// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP listener of a server with many registry clients, and under the host names that they use. */
class HttpBurstIT {
    private static final int CLIENTS = 600;
    private static final String SCHEMA = "{\"schema\": \"\\\"string\\\"\"}";

    private final List<Socket> sockets = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void everyClientOfABurstIsAuthenticatedAndGetsAResponse() throws IOException {
        try (EmbeddedServer server = PasswordServer.start(directory.resolve("data"))) {
            String request = "POST /registry/subjects/visits-value/versions HTTP/1.1\r\nHost: localhost\r\n"
                    + "Authorization: Basic "
                    + Base64.getEncoder().encodeToString("admin:admins secret".getBytes(UTF_8))
                    + "\r\nContent-Length: " + SCHEMA.length() + "\r\n\r\n" + SCHEMA;
            List<Socket> burst = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                burst.add(connect(server));
            }
            for (Socket client : burst) {
                client.getOutputStream().write(request.getBytes(UTF_8));
            }
            assertThat(get(server, "/metrics", "localhost"))
                    .contains("freshet_http_connections{listener=\"http.listener\"}");

            List<String> statuses = new ArrayList<>();
            for (Socket client : burst) {
                statuses.add(new String(client.getInputStream().readNBytes(12), UTF_8));
            }
            assertThat(statuses).contains("HTTP/1.1 200").isSubsetOf("HTTP/1.1 200", "HTTP/1.1 503");
        }
    }

    /** Separate checks would exceed the limit on failed attempts, and get 429. The delay keeps the first one in flight. */
    @Test
    void concurrentRequestsWithTheSamePasswordShareOneCheck() throws IOException {
        Map<String, String> settings = Map.of("connection.failed.authentication.delay.ms", "2000");
        try (EmbeddedServer server = PasswordServer.start(directory.resolve("data"), settings)) {
            String request = "GET /registry/subjects HTTP/1.1\r\nAuthorization: Basic "
                    + Base64.getEncoder().encodeToString("alice:wrong".getBytes(UTF_8)) + "\r\n\r\n";
            for (int i = 0; i < 20; i++) {
                connect(server).getOutputStream().write(request.getBytes(UTF_8));
            }
            for (Socket client : sockets) {
                assertThat(client.getInputStream().readNBytes(12))
                        .asString(UTF_8)
                        .isEqualTo("HTTP/1.1 401");
            }
        }
    }

    @Test
    void theConfiguredAndTheAdvertisedHostNamesAreAccepted() throws IOException {
        Map<String, String> settings = Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "advertised.listeners",
                "PLAINTEXT://broker.test:0",
                "http.allowed.hosts",
                "console.example");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings)) {
            assertThat(get(server, "/api/topics", "shop.example"))
                    .startsWith("HTTP/1.1 403")
                    .contains("http.allowed.hosts");
            assertThat(get(server, "/api/topics", "console.example")).startsWith("HTTP/1.1 200");
            assertThat(get(server, "/api/topics", "broker.test")).startsWith("HTTP/1.1 200");
        }
    }

    private Socket connect(EmbeddedServer server) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create("http://" + server.http()).getPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private String get(EmbeddedServer server, String path, String host) throws IOException {
        Socket socket = connect(server);
        String request = "GET " + path + " HTTP/1.1\r\nConnection: close\r\nHost: " + host + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
