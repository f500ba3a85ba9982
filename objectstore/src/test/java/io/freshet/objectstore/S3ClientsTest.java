// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static io.freshet.objectstore.ObjectStoreContract.assertFails;
import static io.freshet.objectstore.ObjectStoreContract.get;
import static io.freshet.objectstore.ObjectStoreContract.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.freshet.common.ErrorKind;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.testing.RawServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The SDK's client is the reference for the requests of the lean client. */
class S3ClientsTest {
    private final StoreFixture fixture = new StoreFixture();
    private final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();
    private volatile String sessionToken = "first";
    private volatile Duration sessionLife = Duration.ofMinutes(5);
    private volatile int status = 200;
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        fixture.close();
        List.of("Host", "Port", "User", "Password").forEach(name -> System.clearProperty("http.proxy" + name));
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        String body = exchange.getRequestMethod().equals("GET") ? "x" : "";
        if (query.startsWith("session")) {
            body = "<R><Credentials><AccessKeyId>s</AccessKeyId><SecretAccessKey>t</SecretAccessKey><SessionToken>"
                    + sessionToken + "</SessionToken><Expiration>"
                    + Instant.now().plus(sessionLife) + "</Expiration></Credentials></R>";
        } else if (exchange.getRequestMethod().equals("POST")) {
            body = "<R><UploadId>a+b/c= d~</UploadId><ETag>e</ETag></R>";
        } else {
            Map<String, String> request = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            exchange.getRequestHeaders().forEach((name, values) -> request.put(name, String.join(",", values)));
            request.put("line", exchange.getRequestMethod() + " " + exchange.getRequestURI());
            request.computeIfPresent("Authorization", (name, value) -> value.replaceAll("/\\d{8}/|,.*", " "));
            List.of("Amz-sdk-invocation-id", "Amz-sdk-request", "User-agent", "Expect", "X-amz-date")
                    .forEach(request::remove);
            requests.add(request);
        }
        exchange.getResponseHeaders().add("ETag", "e");
        exchange.getResponseHeaders().add("x-amz-request-id", "r");
        exchange.sendResponseHeaders(query.startsWith("session") ? 200 : status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    private StoreDriver open(String uri, int port) {
        return fixture.s3(uri + "&pathStyle=true&endpoint=http://127.0.0.1:" + port, "a", "b");
    }

    private List<Map<String, String>> requestsOf(String uri) {
        requests.clear();

        try (StoreDriver driver =
                open(uri + "&partSizeMiB=5", server.getAddress().getPort())) {
            get(driver.put("a/b", Body.of(text("x")), "n"));
            get(driver.create("a/c", Body.of(text("y")), "n"));
            get(driver.put("parts", Body.of(List.of(ByteBuffer.allocate(11 << 20))), "n"));
            get(driver.read("a/b", 7, ByteBuffer.allocate(1)));
        }
        return List.copyOf(requests);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://b?region=eu-west-1&prefix=p/q",
                "s3://b?encryption=aws:kms&kmsKey=alias/k",
                "s3://b--use1-az5--x-s3?encryption=AES256"
            })
    void bothSendTheSameRequests(String uri) {
        assertThat(requestsOf(uri + "&client=lean"))
                .hasSize(6)
                .containsExactlyInAnyOrderElementsOf(requestsOf(uri + "&client=sdk"));
    }

    @Test
    void aRejectedSessionIsReplaced() {
        sessionLife = Duration.ofSeconds(1);
        try (StoreDriver driver =
                open("s3://b--use1-az5--x-s3?client=lean", server.getAddress().getPort())) {
            status = 403;
            assertFails(driver.put("k", Body.of(text("x")), "n"), ErrorKind.DENIED);
            sessionToken = "second";
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertFails(driver.put("k", Body.of(text("x")), "n"), ErrorKind.DENIED);
                assertThat(requests)
                        .extracting(request -> request.get("x-amz-s3session-token"))
                        .startsWith("first")
                        .endsWith("second");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "sdk"})
    void bothTunnelThroughTheProxy(String client) throws IOException {
        try (RawServer proxy = new RawServer()) {
            System.setProperty("http.proxyHost", "127.0.0.1");
            System.setProperty("http.proxyPort", Integer.toString(proxy.port()));
            System.setProperty("http.proxyUser", "u");
            System.setProperty("http.proxyPassword", "p");
            try (StoreDriver driver =
                    fixture.s3("s3://bucket?endpoint=http://store.invalid:9000&client=" + client, "a", "b")) {
                CompletableFuture<Void> read = driver.read("k", 0, ByteBuffer.allocate(1));
                proxy.accept();
                assertThat(proxy.readHead())
                        .startsWith("CONNECT bucket.store.invalid:9000 ")
                        .contains("Basic dTpw");
                proxy.send("HTTP/1.1 200 OK\r\n\r\n");
                assertThat(proxy.readHead()).startsWith("GET /k ").contains("Host: bucket.store.invalid:9000");
                proxy.respond(206, "", "x");
                get(read);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "sdk"})
    void bothUseTheProxyForHttps(String client) throws IOException {
        try (RawServer proxy = new RawServer()) {
            System.setProperty("https.proxyHost", "127.0.0.1");
            System.setProperty("https.proxyPort", Integer.toString(proxy.port()));
            String address = "127.0.0.1:" + server.getAddress().getPort();
            try (StoreDriver driver =
                    fixture.s3("s3://b?pathStyle=true&endpoint=https://" + address + "&client=" + client, "a", "b")) {
                driver.read("k", 0, ByteBuffer.allocate(1));
                proxy.accept();
                assertThat(proxy.readHead()).startsWith("CONNECT " + address);
            }
        } finally {
            System.clearProperty("https.proxyHost");
            System.clearProperty("https.proxyPort");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "sdk"})
    void bothTryTheDirectRouteOfAnExistingClusterIfTheProxyForHttpsFails(String client) throws IOException {
        try (RawServer proxy = new RawServer();
                RawServer s3 = new RawServer()) {
            System.setProperty(ProxyFallback.PROPERTY, "true");
            System.setProperty("https.proxyHost", "127.0.0.1");
            System.setProperty("https.proxyPort", Integer.toString(proxy.port()));
            try (StoreDriver driver = fixture.s3(
                    "s3://b?pathStyle=true&endpoint=https://127.0.0.1:" + s3.port() + "&client=" + client, "a", "b")) {
                driver.read("k", 0, ByteBuffer.allocate(1));
                proxy.accept().close();
                assertThat(s3.accept().getInputStream().read())
                        .as("the type of a TLS handshake")
                        .isEqualTo(22);
            }
        } finally {
            System.clearProperty(ProxyFallback.PROPERTY);
            System.clearProperty("https.proxyHost");
            System.clearProperty("https.proxyPort");
        }
    }

    @Test
    void aWrongClockIsCorrectedFromTheResponse() throws IOException {
        try (RawServer raw = new RawServer();
                StoreDriver driver = open("s3://b?client=lean", raw.port())) {
            CompletableFuture<Void> read = driver.read("k", 0, ByteBuffer.allocate(1));
            raw.accept();
            raw.readHead();
            raw.respond(
                    403,
                    "Date: Mon, 01 Jan 2001 12:00:00 GMT\r\nConnection: close\r\n",
                    "<Error><Code>RequestTimeTooSkewed</Code></Error>");
            assertFails(read, ErrorKind.UNAVAILABLE);

            driver.read("k", 0, ByteBuffer.allocate(1));
            raw.accept();
            assertThat(raw.readHead()).contains("X-Amz-Date: 20010101T12");
        }
    }

    @Test
    void aLargeBodyIsNotSentToAStoreThatRejectsIt() throws IOException {
        try (RawServer raw = new RawServer();
                StoreDriver driver = open("s3://b?client=lean", raw.port())) {
            CompletableFuture<Void> put = driver.put("k", Body.of(List.of(ByteBuffer.allocate(2 << 20))), "n");
            Socket socket = raw.accept();
            assertThat(raw.readHead()).contains("Expect: 100-continue");
            raw.respond(503, "", "<Error><Code>SlowDown</Code></Error>");
            assertFails(put, ErrorKind.THROTTLED);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aSuccessStatusDoesNotHideAnErrorOrAnotherRange() throws IOException {
        try (RawServer raw = new RawServer();
                StoreDriver driver = open("s3://b?client=lean", raw.port())) {
            CompletableFuture<Void> read = driver.read("k", 50, ByteBuffer.allocate(1));
            raw.accept();
            raw.readHead();
            raw.respond(206, "Content-Range: bytes 0-0/100\r\n", "x");
            assertFails(read, ErrorKind.INVALID);

            CompletableFuture<Void> put = driver.put("k", Body.of(text("x")), "n");
            raw.accept();
            raw.readHead();
            raw.respond(200, "", "<Error><Code>InternalError</Code></Error>");
            assertFails(put, ErrorKind.UNAVAILABLE);
        }
    }

    @Test
    void aHedgeIsCounted() throws IOException {
        try (RawServer raw = new RawServer();
                StoreDriver driver = open("s3://b?client=lean", raw.port())) {
            CompletableFuture<Void> read = driver.read("k", 0, ByteBuffer.allocate(1));
            try (Socket original = raw.acceptAnother()) {
                raw.accept();
                raw.readHead();
                raw.respond(206, "", "x");
                get(read);
                assertThat(original.getInputStream().readAllBytes()).asString().startsWith("GET");
            }
            // The store above the driver counts the original.
            assertThat(fixture.count("freshet.objectstore.requests", "op", "read", "outcome", "ok"))
                    .isEqualTo(1);
        }
    }
}
