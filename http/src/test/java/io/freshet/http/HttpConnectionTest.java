// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import static io.freshet.http.HttpConnection.HEAD_TIMEOUT_SECONDS;
import static io.freshet.http.HttpConnection.SLOW_SECONDS;
import static io.freshet.http.HttpConnection.TIMEOUT_SECONDS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpConnectionTest {
    /** Each budget has room for one such body or response, but not for two. */
    private static final int LARGE = 60_000;

    private static final String GET = "GET /small HTTP/1.1\r\n\r\n";
    private static final String GET_STREAM = "GET /stream HTTP/1.1\r\n\r\n";
    private static final String GET_LARGE = "GET /large HTTP/1.1\r\n\r\n";

    private final WebRoutes routes = new WebRoutes();
    private final MemoryBudget bodies = new MemoryBudget(100_000);
    private final MemoryBudget responses = new MemoryBudget(100_000);
    private final HttpConnection.Shared shared = new HttpConnection.Shared(
            routes,
            new CrossSiteCheck(false, AllowedHosts.LOCAL),
            request -> {},
            new Connections(100),
            bodies,
            responses,
            new MemoryBudget(0),
            Runnable::run);
    private final List<Client> clients = new ArrayList<>();
    private final CompletableFuture<WebResponse> pendingReply = new CompletableFuture<>();
    private final CompletableFuture<Void> pendingGate = new CompletableFuture<>();
    private int handled;
    private int producedParts;

    private final class Client extends ChannelOutboundHandlerAdapter {
        final EmbeddedChannel channel;
        boolean isReading = true;

        Client() {
            RequestDecoder decoder = new RequestDecoder();
            channel =
                    new EmbeddedChannel(this, decoder, new HttpResponseEncoder(), new HttpConnection(shared, decoder));
            channel.freezeTime();
            clients.add(this);
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            if (isReading) {
                ctx.flush();
            }
        }

        Client stalled() {
            isReading = false;
            return this;
        }

        Client send(String text) {
            channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
            return this;
        }

        Client pass(int seconds) {
            channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
            channel.runPendingTasks();
            return this;
        }

        String received() {
            isReading = true;
            if (channel.isOpen()) {
                channel.flushOutbound();
            }
            StringBuilder text = new StringBuilder();
            for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
                text.append(part.toString(StandardCharsets.US_ASCII));
                part.release();
            }
            return text.toString();
        }
    }

    @BeforeEach
    void addRoutes() {
        WebRoute length = request -> completedFuture(WebResponse.text(200, "length " + request.body().length));
        WebRoute large = request -> completedFuture(WebResponse.text(200, "x".repeat(LARGE)));
        add("/small", WebGate.OPEN, length);
        add("/large", WebGate.OPEN, large);
        add("/user", request -> completedFuture(WebGate.Decision.of(request.from(() -> "alice"))), large);
        add("/denied", request -> completedFuture(new WebGate.Decision(request, WebResponse.text(401, "no"))), length);
        add("/slow-gate", request -> pendingGate.thenApply(done -> WebGate.Decision.of(request)), length);
        add("/slow-handler", WebGate.OPEN, request -> pendingReply);
    }

    private void add(String path, WebGate gate, WebRoute handler) {
        routes.add(new Route(Set.of("GET", "POST"), path, gate, new Route.Options(LARGE, false), request -> {
            handled++;
            return handler.handle(request);
        }));
    }

    private static String post(String path, int declaredBytes, int sentBytes) {
        return "POST " + path + " HTTP/1.1\r\nContent-Length: " + declaredBytes + "\r\n\r\n" + "x".repeat(sentBytes);
    }

    @AfterEach
    void closingReturnsAllMemory() {
        clients.forEach(client -> client.channel.finishAndReleaseAll());
        assertThat(bodies.usedBytes()).isZero();
        assertThat(responses.usedBytes()).isZero();
    }

    @Test
    void aClientThatSendsOccasionalRequestsStaysConnected() {
        Client client = new Client();
        for (int i = 0; i < 10; i++) {
            assertThat(client.send(GET).pass(HEAD_TIMEOUT_SECONDS - 1).received())
                    .startsWith("HTTP/1.1 200");
        }
        assertThat(client.channel.isOpen()).isTrue();
    }

    /** Has three chunks. A negative {@code failingPart} never fails. */
    private void addStream(int failingPart) {
        add(
                "/stream",
                WebGate.OPEN,
                request -> completedFuture(WebResponse.streamed(WebResponse.TEXT, new StreamedBody() {
                    private int part;

                    @Override
                    public long retainedBytes() {
                        return 0;
                    }

                    @Override
                    public boolean writeNext(OutputStream out) throws IOException {
                        if (part == failingPart) {
                            throw new IOException("planted");
                        }
                        producedParts++;
                        out.write("#".repeat(BodyChunks.CHUNK_BYTES).getBytes(StandardCharsets.US_ASCII));
                        return ++part < 3;
                    }
                })));
    }

    @Test
    void aStreamIsProducedOnlyAsFastAsItsClientReads() {
        addStream(-1);
        Client client = new Client().stalled().send(GET_STREAM + GET).pass(1);
        assertThat(producedParts).isEqualTo(1);

        String chunk = "10000\r\n" + "#".repeat(BodyChunks.CHUNK_BYTES) + "\r\n";
        assertThat(client.received() + client.pass(0).received())
                .contains("transfer-encoding: chunked")
                .contains("\r\n\r\n" + chunk.repeat(3) + "0\r\n\r\nHTTP/1.1 200");
    }

    @Test
    void aStalledStreamYieldsItsMemoryOrTimesOut() {
        addStream(-1);
        Client first = new Client().stalled().send(GET_STREAM);
        assertThat(new Client().send(GET_STREAM).received()).startsWith("HTTP/1.1 503");

        first.pass(1).pass(1);
        Client second = new Client().stalled().send(GET_STREAM);
        assertThat(first.channel.isOpen()).isFalse();
        for (int i = 0; i < HttpConnection.TIMEOUT_SECONDS; i++) {
            assertThat(second.channel.isOpen()).isTrue();
            second.pass(1);
        }
        assertThat(second.channel.isOpen()).isFalse();
    }

    @Test
    void aStreamThatFailsDoesNotLookComplete() {
        addStream(1);
        Client client = new Client().send(GET_STREAM);

        assertThat(client.received()).startsWith("HTTP/1.1 200").endsWith("#\r\n");
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void aStreamEndsWithTheConnectionForHttp10() {
        addStream(-1);
        Client client = new Client().send("GET /stream HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");

        assertThat(client.received()).endsWith("\r\n\r\n" + "#".repeat(3 * BodyChunks.CHUNK_BYTES));
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void aHeadThatNeverEndsLosesItsConnection() {
        Client client = new Client().send("GET / HTTP/1.1\r\n");
        for (int i = 0; i < 3; i++) {
            client.send("X-Header: slow\r\n").pass(HEAD_TIMEOUT_SECONDS / 3);
        }
        assertThat(client.received()).startsWith("HTTP/1.1 408");
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void tooManyHeadersAreRejected() {
        String head = "GET /small HTTP/1.1\r\n" + "a: b\r\n".repeat(RequestDecoder.MAX_HEADERS);
        Client client = new Client();
        assertThat(client.send(head + "\r\n").received()).startsWith("HTTP/1.1 200");
        assertThat(client.send(head + "\r\n").received()).startsWith("HTTP/1.1 200");
        assertThat(client.send(head + "a: b\r\n\r\n").received())
                .startsWith("HTTP/1.1 400")
                .contains("200 headers");
    }

    @Test
    void aDeniedRequestIsRejectedBeforeItsBodyIsRead() {
        Client client = new Client().send(post("/denied", LARGE, LARGE / 2));

        assertThat(client.received()).startsWith("HTTP/1.1 401").contains("connection: close");
        assertThat(bodies.usedBytes()).isZero();
        assertThat(client.send(GET).received())
                .as("the body is not parsed as a request")
                .isEmpty();
        assertThat(client.pass(1).pass(1).channel.isOpen()).isFalse();
    }

    @Test
    void aDeniedRequestWithASmallBodyKeepsItsConnection() {
        assertThat(new Client().send(post("/denied", 10, 10) + GET).received())
                .containsSubsequence("HTTP/1.1 401", "HTTP/1.1 200");
    }

    @Test
    void onlyAnAdmittedClientIsAskedToContinue() {
        String rest = " HTTP/1.1\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n";
        assertThat(new Client().send("POST /denied" + rest).received()).startsWith("HTTP/1.1 401");
        Client client = new Client().send("POST /small" + rest);
        assertThat(client.received()).startsWith("HTTP/1.1 100");
        assertThat(client.send("x").received()).endsWith("length 1\n");
    }

    @Test
    void nothingIsReadWhileTheGateDecides() {
        Client client = new Client().send(post("/slow-gate", LARGE, LARGE) + "GET /slow-gate HTTP/1.1\r\n\r\n");
        assertThat(client.channel.config().isAutoRead()).isFalse();
        assertThat(bodies.usedBytes()).isZero();

        pendingGate.complete(null);
        assertThat(client.pass(0).received()).containsSubsequence("length " + LARGE, "length 0");
        assertThat(client.channel.config().isAutoRead()).isTrue();
    }

    @Test
    void aStalledBodyYieldsItsMemory() {
        Client stalled = new Client().send(post("/small", LARGE, LARGE - 1));
        assertThat(new Client().send(post("/small", LARGE, LARGE)).received()).startsWith("HTTP/1.1 503");
        assertThat(new Client().send(post("/small", 100, 100)).received()).startsWith("HTTP/1.1 200");

        stalled.pass(SLOW_SECONDS);
        assertThat(new Client().send(post("/small", LARGE, LARGE)).received()).startsWith("HTTP/1.1 200");
        assertThat(stalled.received()).startsWith("HTTP/1.1 408");
    }

    @Test
    void aStalledBodyTimesOut() {
        assertThat(new Client()
                        .send(post("/small", LARGE, LARGE - 1))
                        .pass(TIMEOUT_SECONDS)
                        .received())
                .startsWith("HTTP/1.1 408");
        assertThat(bodies.usedBytes()).isZero();
    }

    @Test
    void aBodyCountsUntilItsHandlerCompletesOrTimesOut() {
        Client client = new Client().send(post("/slow-handler", LARGE, LARGE)).pass(SLOW_SECONDS);
        assertThat(new Client().send(post("/small", LARGE, LARGE)).received()).startsWith("HTTP/1.1 503");

        assertThat(client.pass(TIMEOUT_SECONDS).pass(0).received())
                .startsWith("HTTP/1.1 503")
                .contains("timed out");
        assertThat(bodies.usedBytes()).isZero();
    }

    @Test
    void noRequestIsReadWhileAResponseIsUnsent() {
        Client client = new Client().stalled().send(GET.repeat(1000));
        assertThat(handled).isEqualTo(1);
        assertThat(client.channel.config().isAutoRead()).isFalse();

        client.received();
        client.pass(0);
        assertThat(handled).isEqualTo(1000);
    }

    @Test
    void aClientThatDoesNotReadIsDisconnected() {
        assertThat(new Client()
                        .stalled()
                        .send(GET)
                        .pass(TIMEOUT_SECONDS)
                        .channel
                        .isOpen())
                .isFalse();
    }

    @Test
    void unsentResponsesAreBoundedOverAllConnections() {
        Client stalled = new Client().stalled().send(GET_LARGE);
        Client other = new Client();
        assertThat(other.send(GET_LARGE).received()).startsWith("HTTP/1.1 503");
        assertThat(other.send(GET).received()).startsWith("HTTP/1.1 200");

        stalled.pass(SLOW_SECONDS);
        assertThat(other.send(GET_LARGE).received()).startsWith("HTTP/1.1 200");
        assertThat(stalled.channel.isOpen()).isFalse();
    }

    @Test
    void anAuthenticatedUserDoesNotWaitForAnonymousClients() {
        Client stalled = new Client().stalled().send(GET_LARGE);
        assertThat(new Client().send("GET /user HTTP/1.1\r\n\r\n").received()).startsWith("HTTP/1.1 200");
        assertThat(stalled.channel.isOpen()).isFalse();
    }

    @Test
    void aLargeResponseMayTakeLongerThanTheTimeout() {
        String text = "x".repeat(2 * TIMEOUT_SECONDS * HttpConnection.MIN_BYTES_PER_SECOND);
        add("/huge", WebGate.OPEN, request -> completedFuture(WebResponse.text(200, text)));
        Client client = new Client().stalled().send("GET /huge HTTP/1.1\r\n\r\n");

        assertThat(client.pass(2 * TIMEOUT_SECONDS - 1).channel.isOpen()).isTrue();
        assertThat(client.pass(1).channel.isOpen()).isFalse();
    }

    @Test
    void anIdleConnectionIsClosedWithoutAnotherResponse() {
        Client client = new Client().send(GET);
        client.received();
        client.pass(HEAD_TIMEOUT_SECONDS);
        assertThat(client.channel.isOpen()).isFalse();
        assertThat(client.channel.outboundMessages()).isEmpty();
    }

    @Test
    void aScraperIsServedWhileOthersHoldAllResponseMemory() {
        routes.add(Route.open("/metrics", request -> completedFuture(WebResponse.text(200, "x".repeat(LARGE)))));
        new Client().stalled().send(GET_LARGE);
        assertThat(new Client().send("GET /metrics HTTP/1.1\r\n\r\n").received())
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void onlyARequestWithoutEffectGetsRetryAfter() {
        add("/unavailable", WebGate.OPEN, request -> completedFuture(WebResponse.text(503, "outcome unknown")));
        assertThat(new Client().send("GET /unavailable HTTP/1.1\r\n\r\n").received())
                .contains("Retry-After");
        assertThat(new Client().send(post("/unavailable", 1, 1)).received())
                .startsWith("HTTP/1.1 503")
                .doesNotContain("Retry-After");
    }
}
