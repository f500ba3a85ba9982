// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.LineageSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Delivery to an HTTP server that fails in various ways. An event's text is the status that it gets. */
class OutboxTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Semaphore hanging = new Semaphore(0);
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(exchange.getRequestURI().getPath() + " " + body);
            if (body.equals("hang")) {
                exchange.sendResponseHeaders(200, 0); // the body never ends
                exchange.getResponseBody().flush();
                hanging.acquireUninterruptibly();
            } else {
                exchange.getResponseHeaders().add("Location", "/elsewhere");
                exchange.sendResponseHeaders(Integer.parseInt(body), -1);
            }
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        hanging.release(10);
        server.stop(0);
    }

    private HttpReceiver receiver(Duration timeout) {
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/in?key=s3cret");
        return new HttpReceiver(new LineageSettings.Http(url, Optional.of("Bearer s3cret"), Optional.empty()), timeout);
    }

    private Outbox outbox(Receiver receiver) {
        return new Outbox("url", receiver, Duration.ofMillis(1), meters, Clock.system());
    }

    private static Event event(String text) {
        return new Event("table", text.getBytes(StandardCharsets.UTF_8));
    }

    private double count(String name) {
        return meters.get("freshet.table.lineage." + name).counter().count();
    }

    @Test
    void onlyTransientFailuresAreRetriedAndRedirectsAreNotFollowed() {
        Outbox outbox = outbox(receiver(LONG));
        List.of("503", "307", "401", "201").forEach(status -> outbox.add(event(status)));
        await().atMost(LONG).until(() -> count("sent") == 1);
        outbox.close(LONG);

        assertThat(requests.subList(0, Outbox.MAX_ATTEMPTS)).containsOnly("/in 503");
        assertThat(requests.subList(Outbox.MAX_ATTEMPTS, requests.size()))
                .containsExactly("/in 307", "/in 401", "/in 201");
        assertThat(count("dropped")).isEqualTo(3);
        assertThat(count("failures")).isEqualTo(Outbox.MAX_ATTEMPTS + 2);
    }

    @Test
    void aResponseThatNeverEndsTimesOut() {
        HttpReceiver receiver = receiver(Duration.ofMillis(300));
        assertThatThrownBy(() -> receiver.send("table", event("hang").json()))
                .hasMessageContaining("no response within 300 ms");
        assertThat(receiver.toString()).doesNotContain("s3cret");
    }

    @Test
    void aReceiverThatHangsBlocksNeitherAddingNorClosing() throws InterruptedException {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        Outbox outbox = outbox(new Receiver() {
            @Override
            public void send(String table, byte[] event) throws InterruptedException {
                entered.countDown();
                new CountDownLatch(1).await();
            }

            @Override
            public void close() {
                closed.countDown();
            }
        });
        outbox.add(event("first"));
        entered.await();
        Event large = new Event("table", new byte[Outbox.MAX_BYTES / 4]);
        for (int i = 0; i < 10; i++) {
            outbox.add(large);
        }
        assertThat(count("dropped")).isEqualTo(6);

        outbox.close(Duration.ZERO);
        await().atMost(LONG).until(() -> closed.getCount() == 0);
    }
}
