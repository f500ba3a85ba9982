// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreTest {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @ParameterizedTest
    @CsvSource({
        "PUT, /b/wal/1/2/3, PUT, wal",
        "PUT, /b/data/7?partNumber=1&uploadId=u, PART, data",
        "POST, /b/data/7?uploads, BEGIN, data",
        "POST, /b/data/7?uploadId=u, COMPLETE, data",
        "POST, /b?delete, DELETE, wal",
        "DELETE, /b/meta/x, DELETE, meta",
        "HEAD, /b/wal/1, HEAD, wal",
        "GET, /b/data/7, GET, data",
        "GET, /b?list-type=2&prefix=data%2F&max-keys=1000, LIST, data",
        "GET, /b/?list-type=2&prefix=, LIST, other",
    })
    void distinguishesRequests(String method, String target, StoreRequest.Kind kind, String prefix) {
        byte[] body = target.endsWith("delete")
                ? "<Delete><Object><Key>wal/1/2/3</Key></Object></Delete>".getBytes(StandardCharsets.UTF_8)
                : new byte[0];
        assertThat(StoreRequest.of(method, target, body)).isEqualTo(new StoreRequest(kind, prefix));
    }

    @Test
    void passesRequestsOnLateAndCountsThem() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try (Store proxy = Store.inFrontOf(server.getAddress().getPort()).latency(StoreLatency.likeS3(7))) {
            String root = "http://127.0.0.1:" + proxy.port();
            long beganNanos = System.nanoTime();
            HttpResponse<String> echo = client.send(
                    HttpRequest.newBuilder(URI.create(root + "/b/wal/1/2/3"))
                            .PUT(BodyPublishers.ofString("hello"))
                            .build(),
                    BodyHandlers.ofString());
            assertThat(echo.body()).isEqualTo("hello");
            assertThat(System.nanoTime() - beganNanos).isGreaterThan(25_000_000);
            assertThat(proxy.requests().text()).isEqualTo("wal PUT 1");
            assertThat(proxy.requests().line("wal", StoreRequest.Kind.PUT).requestBytes())
                    .isEqualTo(5);
            proxy.resetRequests();
            assertThat(proxy.requests().lines()).isEmpty();
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SLOW_DOWN, 503, 404",
        "DENIED, 403, 404",
        "BUCKET_GONE, 404, 404",
        "BUCKET_FULL, 507, 404",
        "GONE, 0, 404",
        "ANSWER_LOST, 0, 200",
        "BODY_CUT, 0, 200"
    })
    void aFailedWriteTakesEffectOnlyIfItsResponseWasLost(Fault fault, int putStatus, int getStatus) throws Exception {
        try (Store store = Store.inMemory(ServerSocketFactory.getDefault())) {
            store.inject(fault);
            assertThat(send(store, "PUT", "hello")
                            .thenApply(HttpResponse::statusCode)
                            .exceptionally(e -> 0)
                            .get())
                    .isEqualTo(putStatus);
            store.heal();
            assertThat(send(store, "GET", "").get().statusCode()).isEqualTo(getStatus);
        }
    }

    @Test
    void aPausedWriteTakesEffectLaterAndSurvivesARestart() throws Exception {
        try (Store store = Store.inMemory(ServerSocketFactory.getDefault());
                Store other = store.newEndpoint()) {
            store.pause();
            CompletableFuture<HttpResponse<String>> put = send(store, "PUT", "hello");
            assertThat(send(other, "GET", "").get().statusCode()).isEqualTo(404);
            assertThat(put).isNotDone();
            store.resume();
            assertThat(put.get().statusCode()).isEqualTo(200);

            store.stop();
            assertThatThrownBy(() -> new Socket("127.0.0.1", store.port()).close())
                    .isInstanceOf(ConnectException.class);
            store.restart();

            assertThat(send(store, "GET", "").get().body()).isEqualTo("hello");
            assertThat(store.requests().bytes("data", StoreRequest.Kind.GET)).isEqualTo(5);
        }
    }

    private CompletableFuture<HttpResponse<String>> send(Store store, String method, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(store.endpoint() + "/b/data/1"));
        return client.sendAsync(
                request.method(method, BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    }
}
