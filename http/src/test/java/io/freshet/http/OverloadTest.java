// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** More clients than {@link ConnectionQueue} and {@link Connections} have room for. */
class OverloadTest {
    private static final int MAX_OPEN = 100;
    private static final int MAX_ACTIVE = 8;
    private static final String GET = "GET /quick HTTP/1.1\r\n\r\n";
    private static final String BLOCKED = "POST /blocked HTTP/1.1\r\nContent-Length: 1\r\n\r\nx";
    private static final String OK = "HTTP/1.1 200";

    private final WebRoutes routes = new WebRoutes();
    private final Connections connections = new Connections(MAX_ACTIVE);
    private final HttpConnection.Shared shared = new HttpConnection.Shared(
            routes,
            new CrossSiteCheck(false, AllowedHosts.LOCAL),
            request -> {},
            connections,
            new MemoryBudget(0),
            new MemoryBudget(0),
            new MemoryBudget(0),
            Runnable::run);
    private final EmbeddedChannel listener = new EmbeddedChannel();
    private final ConnectionQueue queue = new ConnectionQueue(
            MAX_OPEN, connections, routes, new HttpProtocol(shared, null, Runnable::run), listener.eventLoop());
    private final List<EmbeddedChannel> clients = new ArrayList<>();
    private final CompletableFuture<WebResponse> blocked = new CompletableFuture<>();
    private int handled;

    @BeforeEach
    void addRoutes() {
        WebRoute ok = request -> completedFuture(WebResponse.text(200, "ok"));
        routes.add(Route.open("/livez", ok));
        routes.add(new Route(Set.of("GET"), "/quick", WebGate.OPEN, Route.Options.DEFAULT, ok));
        routes.add(new Route(Set.of("POST"), "/blocked", WebGate.OPEN, Route.Options.DEFAULT, request -> {
            handled++;
            return blocked;
        }));
    }

    @AfterEach
    void nothingRemainsAfterClosing() {
        clients.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(queue.openCount()).isZero();
        assertThat(queue.waitingCount()).isZero();
    }

    private EmbeddedChannel connect(String text) {
        return connect(queue, "127.0.0.1", text);
    }

    private EmbeddedChannel connect(ConnectionQueue target, String address, String text) {
        EmbeddedChannel client = new EmbeddedChannel(listener, DefaultChannelId.newInstance(), true, false) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(address, 1);
            }
        };
        client.freezeTime();
        clients.add(client);
        target.add(client);
        return send(client, text);
    }

    private List<EmbeddedChannel> connect(int count, String text) {
        return Stream.generate(() -> connect(text)).limit(count).toList();
    }

    private EmbeddedChannel send(EmbeddedChannel client, String text) {
        if (!text.isEmpty()) {
            client.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
        }
        pass(0);
        return client;
    }

    /** Each round of tasks can activate further connections, which have tasks of their own. */
    private void pass(int seconds) {
        clients.forEach(client -> client.advanceTimeBy(seconds, TimeUnit.SECONDS));
        for (int round = 0; round < MAX_OPEN; round++) {
            clients.forEach(EmbeddedChannel::runPendingTasks);
            listener.runPendingTasks();
        }
    }

    private static String received(EmbeddedChannel client) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = client.readOutbound(); part != null; part = client.readOutbound()) {
            text.append(part.toString(US_ASCII));
            part.release();
        }
        return text.toString();
    }

    private void assertThatAProbeIsServed() {
        assertThat(received(connect("GET /livez?verbose HTTP/1.1\r\n\r\n"))).startsWith(OK);
    }

    @Test
    void aBurstWaitsForItsTurnWhileProbesAreServed() {
        List<EmbeddedChannel> burst = connect(50, BLOCKED);
        assertThat(handled).isEqualTo(MAX_ACTIVE / 4);
        assertThat(queue.waitingCount()).isEqualTo(50 - handled);
        assertThatAProbeIsServed();

        blocked.complete(WebResponse.text(200, "done"));
        pass(0);
        assertThat(burst).allSatisfy(client -> assertThat(received(client)).startsWith(OK));
        assertThat(connections.rejectedCount()).isZero();
    }

    @Test
    void theHandshakeOfAnAddressWhoseLatestRequestWasAProbeGoesFirst() throws Exception {
        String probe = "GET /livez HTTP/1.1\r\n\r\n";
        connect(queue, "127.0.0.2", probe).close();
        send(connect(probe), GET).close();
        SSLContext context = SSLContext.getDefault();
        List<String> handshakes = new ArrayList<>();
        WebTls tls = (client, port) -> {
            handshakes.add(client.getHostAddress());
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            return engine;
        };
        ConnectionQueue encrypted = new ConnectionQueue(
                MAX_OPEN, connections, routes, new HttpProtocol(shared, tls, Runnable::run), listener.eventLoop());

        String startOfHandshake = "\026";
        for (int i = 0; i <= 50; i++) {
            connect(encrypted, i == 25 ? "127.0.0.2" : "127.0.0.1", startOfHandshake);
        }

        assertThat(handshakes).hasSize(MAX_ACTIVE + 1).endsWith("127.0.0.2");
        assertThat(encrypted.waitingCount()).isEqualTo(50 - MAX_ACTIVE);
    }

    @Test
    void aRequestThatHasWaitedTooLongIsRejectedWithRetryAfter() {
        connect(MAX_ACTIVE / 4, BLOCKED);
        List<EmbeddedChannel> late = connect(50, BLOCKED);

        pass(ConnectionQueue.MAX_WAIT_SECONDS);
        assertThat(late)
                .allSatisfy(client ->
                        assertThat(received(client)).startsWith("HTTP/1.1 503").contains("Retry-After: 1"));
        assertThat(handled).isEqualTo(MAX_ACTIVE / 4);
        assertThat(connections.rejectedCount()).isEqualTo(50);
    }

    @Test
    void aFullListenerRejectsWaitingRequestsToAcceptNewOnes() {
        connect(2 * MAX_OPEN, BLOCKED);

        assertThat(queue.openCount()).isLessThan(MAX_OPEN);
        assertThat(listener.config().isAutoRead()).isTrue();
        assertThat(clients)
                .filteredOn(client -> !client.isOpen())
                .allSatisfy(client -> assertThat(received(client)).startsWith("HTTP/1.1 503"));
        assertThatAProbeIsServed();
    }

    @Test
    void aConnectionThatWasKeptAliveIsNeitherClosedNorRejected() {
        List<EmbeddedChannel> first = connect(MAX_ACTIVE / 2, GET);
        first.forEach(OverloadTest::received);
        assertThat(received(connect(GET))).startsWith(OK).contains("connection: close");

        connect(MAX_ACTIVE / 4, BLOCKED);
        connect(20, "GET /qui");
        pass(ConnectionQueue.MAX_WAIT_SECONDS);
        pass(HttpConnection.SLOW_SECONDS);
        assertThat(first)
                .allSatisfy(client -> assertThat(received(send(client, GET))).startsWith(OK));
    }

    @Test
    void slowClientsAreEvictedWithAResponse() {
        for (String incomplete : List.of("GET /qui", BLOCKED.substring(0, BLOCKED.length() - 1))) {
            List<EmbeddedChannel> slow = connect(MAX_ACTIVE, incomplete);
            EmbeddedChannel quick = connect(GET);
            assertThatAProbeIsServed();

            for (int i = 0; i < 4; i++) {
                pass(HttpConnection.SLOW_SECONDS);
            }
            assertThat(received(quick)).startsWith(OK);
            assertThat(slow)
                    .filteredOn(client -> !client.isOpen())
                    .isNotEmpty()
                    .allSatisfy(client -> assertThat(received(client)).startsWith("HTTP/1.1 503"));
            clients.forEach(EmbeddedChannel::close);
        }
    }

    @Test
    void silentConnectionsTakeNoActiveSlotAndYieldWhenTheListenerIsFull() {
        List<EmbeddedChannel> silent = connect(MAX_OPEN - 1, "");
        assertThat(received(connect(GET))).startsWith(OK);
        assertThat(listener.config().isAutoRead()).isFalse();

        pass(ConnectionQueue.SILENT_MS / 1000);
        assertThat(listener.config().isAutoRead()).isTrue();
        assertThat(silent).filteredOn(EmbeddedChannel::isOpen).hasSize(MAX_OPEN - 2);

        pass(HttpConnection.HEAD_TIMEOUT_SECONDS);
        assertThat(silent).noneMatch(EmbeddedChannel::isOpen);
    }
}
