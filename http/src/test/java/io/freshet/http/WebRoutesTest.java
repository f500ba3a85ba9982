// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Speaks HTTP by hand, since clients do not send a Host of one's choice. */
class WebRoutesTest {
    private static final HealthSource HEALTHY = new HealthSource() {
        @Override
        public List<String> notReadyReasons() {
            return List.of();
        }

        @Override
        public boolean isLive() {
            return true;
        }
    };

    private final ConsoleServer server =
            ConsoleServer.start(new ConsoleServer.Address("127.0.0.1", 0, null), HEALTHY, new WebRoutes());

    @BeforeEach
    void addEcho() {
        addEcho("/echo");
        addEcho("/echo/{first}/{second}");
    }

    private void addEcho(String template) {
        server.routes()
                .add(new Route(
                        Set.of("GET", "POST", "DELETE"),
                        template,
                        WebGate.OPEN,
                        new Route.Options(2_000_000, false),
                        request -> CompletableFuture.completedFuture(WebResponse.text(
                                        200,
                                        request.method() + " " + new TreeMap<>(request.variables()).values() + " "
                                                + request.parameters() + " " + request.body().length)
                                .with("X-Kind", request.header("X-KIND").orElse("none")))));
    }

    private void addNamed(String template) {
        server.routes()
                .add(Route.open(
                        template, request -> CompletableFuture.completedFuture(WebResponse.text(200, template))));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String response(String line, String headers, String body) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", server.boundPort())) {
            socket.setSoTimeout(10_000);
            String request = line + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void aRouteGetsNamesParametersHeadersAndBody() throws Exception {
        String body = "x".repeat(1_500_000);
        assertThat(response(
                        "POST /echo/a%2Fb/c%20d+e?q=1%262",
                        "Host: localhost\r\nx-kind: test\r\nContent-Length: " + body.length() + "\r\n", body))
                .startsWith("HTTP/1.1 200")
                .containsIgnoringCase("x-kind: test")
                .endsWith("POST [a/b, c d+e] {q=1&2} 1500000\n");
        assertThat(response("DELETE /echo", "Host: localhost\r\n", "")).endsWith("DELETE [] {} 0\n");
    }

    @Test
    void whatIsTooLongIsRejectedAlsoInChunks() throws Exception {
        assertThat(response("POST /echo", "Host: localhost\r\nContent-Length: 2000001\r\n", ""))
                .startsWith("HTTP/1.1 413");
        assertThat(response(
                        "POST /other",
                        "Host: localhost\r\nTransfer-Encoding: chunked\r\n",
                        "800\r\n" + "x".repeat(2048) + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void onlyTheMethodsOfARouteReachIt() throws Exception {
        assertThat(response("PUT /echo", "Host: localhost\r\n", ""))
                .startsWith("HTTP/1.1 405")
                .containsIgnoringCase("allow: DELETE, GET, POST");
        assertThat(response("GET /echoes", "Host: localhost\r\n", "")).startsWith("HTTP/1.1 404");
    }

    @Test
    void otherWebSitesReadAndChangeNothing() throws Exception {
        assertThat(response("GET /echo", "Host: other.example:8080\r\n", ""))
                .startsWith("HTTP/1.1 403")
                .contains("http.allowed.hosts");
        assertThat(response("POST /echo", "Host: localhost:1\r\nOrigin: http://other.example\r\n", ""))
                .startsWith("HTTP/1.1 403");
        assertThat(response("POST /echo", "Host: localhost:1\r\nOrigin: http://localhost:1\r\n", ""))
                .startsWith("HTTP/1.1 200");
        String behindProxy = "Host: localhost:1\r\nOrigin: https://kafka.example\r\n";
        assertThat(response("POST /echo", behindProxy + "Sec-Fetch-Site: same-origin\r\n", ""))
                .startsWith("HTTP/1.1 200");
        assertThat(response("POST /echo", behindProxy + "X-Forwarded-Host: kafka.example\r\n", ""))
                .startsWith("HTTP/1.1 200");
        assertThat(response("POST /echo", behindProxy + "Sec-Fetch-Site: same-site\r\n", ""))
                .startsWith("HTTP/1.1 403");
        assertThat(response("GET /echo", "Host: [::1]:8080\r\n", "")).startsWith("HTTP/1.1 200");
        assertThat(response("GET /livez", "Host: probe.example\r\n", "")).startsWith("HTTP/1.1 200");
    }

    @Test
    void thePageAllowsNothingFromElsewhereAndIsNotSentTwice() throws Exception {
        String page = response("GET /", "Host: localhost\r\n", "");
        assertThat(page)
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        String tag = page.lines()
                .filter(line -> line.toLowerCase(java.util.Locale.ROOT).startsWith("etag: "))
                .findFirst()
                .orElseThrow();
        assertThat(response("GET /", "Host: localhost\r\nIf-None-Match: " + tag.substring(6) + "\r\n", ""))
                .startsWith("HTTP/1.1 304");
        assertThat(response("GET /ui/../ConsoleServer.class", "Host: localhost\r\n", ""))
                .startsWith("HTTP/1.1 404");
        assertThat(response("GET /ui/%2e%2e/package-info.class", "Host: localhost\r\n", ""))
                .startsWith("HTTP/1.1 404");
    }

    @Test
    void aPrefixIsServedOnce() {
        assertThatThrownBy(() -> addNamed("/echo")).hasMessageContaining("/echo");
        assertThatThrownBy(() -> addNamed("/echo/{a}/{b}")).hasMessageContaining("already exists");
    }

    @Test
    void invalidTemplatesAreRejected() {
        for (String template : List.of("a", "/a//b", "/a/*/b")) {
            assertThatThrownBy(() -> addNamed(template))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(template);
        }
    }

    @Test
    void theMostSpecificTemplateWinsInAnyOrderOfRegistration() throws Exception {
        List.of("/t/*", "/t/{name}", "/t/{name}/metrics", "/t/metrics", "/t").forEach(this::addNamed);

        assertThat(response("GET /t", "", "")).endsWith("\n/t\n");
        assertThat(response("GET /t/", "", "")).endsWith("\n/t\n");
        assertThat(response("GET /t/metrics", "", "")).endsWith("\n/t/metrics\n");
        assertThat(response("GET /t/%6detrics", "", "")).endsWith("\n/t/metrics\n");
        assertThat(response("GET /t/a%2Fmetrics", "", "")).endsWith("\n/t/{name}\n");
        assertThat(response("GET /t/a/metrics", "", "")).endsWith("\n/t/{name}/metrics\n");
        assertThat(response("GET /t//metrics", "", "")).endsWith("\n/t/*\n");
        assertThat(response("GET /t/a/b/c", "", "")).endsWith("\n/t/*\n");
    }

    @Test
    void theGateOfTheMatchedRouteDecidesForEverySpellingOfItsPath() throws Exception {
        WebGate closed = request -> CompletableFuture.completedFuture(
                new WebGate.Decision(request, WebResponse.text(403, "denied " + request.variable("name"))));
        server.routes().add(new Route(Route.READ_METHODS, "/secret/{name}", closed, Route.Options.DEFAULT, request -> {
            throw new AssertionError("The handler of a rejected request was called");
        }));

        for (String path : List.of("/secret/a", "/%73ecret/a", "/secret/%61", "/secret/a/")) {
            assertThat(response("GET " + path, "", ""))
                    .as(path)
                    .startsWith("HTTP/1.1 403")
                    .endsWith("denied a\n");
        }
    }

    @Test
    void aMalformedUrlIsABadRequest() throws Exception {
        for (String url : List.of("/echo/%zz/b", "/echo/a/%", "/echo?q=%zz", "*")) {
            assertThat(response("GET " + url, "", "")).as(url).startsWith("HTTP/1.1 400");
        }
    }
}
