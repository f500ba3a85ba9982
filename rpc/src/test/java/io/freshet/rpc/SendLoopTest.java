// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.rpc.ConnectionSettings.Growing;
import io.freshet.rpc.SendLoop.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A failure reports whether the request may have arrived. One request is in flight at a time. */
class SendLoopTest {
    private final ServerSocket server;
    private final SendLoop loop;

    SendLoopTest() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server.setSoTimeout(30_000);
        PlaintextChannelBuilder security = new PlaintextChannelBuilder(null);
        security.configure(Map.of());
        ConnectionSettings settings = new ConnectionSettings(
                "test", 1, 1024, -1, 60_000, 60_000, new Growing(30_000, 60_000), new Growing(10, 20), false);
        loop = new SendLoop("send-loop-test", settings, security, Time.SYSTEM);
    }

    @AfterEach
    void stop() throws IOException {
        loop.close();
        server.close();
    }

    @Test
    void distinguishesSentFromUnsentRequests() throws IOException {
        CompletableFuture<?> sent = send(Timeouts.NEVER);
        CompletableFuture<?> unsent = send(Timeouts.NEVER);
        try (Socket connection = server.accept()) {
            assertThat(connection.getInputStream().read()).isZero();
            assertFails(send(10), "TIMED_OUT UNAVAILABLE");
            loop.close();
        }
        assertFails(sent, "CLOSED INDETERMINATE");
        assertFails(unsent, "CLOSED UNAVAILABLE");
        assertFails(send(Timeouts.NEVER), "CLOSED UNAVAILABLE");
    }

    @Test
    void failsTheRequestAndReconnectsAfterAMalformedResponse() throws IOException {
        for (int i = 0; i < 2; i++) {
            CompletableFuture<?> sent = send(Timeouts.NEVER);
            try (Socket connection = server.accept()) {
                assertThat(connection.getInputStream().read()).isZero();
                connection.getOutputStream().write(new byte[] {0, 0, 0, 2, 9, 9});
                assertFails(sent, "DISCONNECTED INDETERMINATE");
            }
        }
    }

    private CompletableFuture<?> send(long unsentTimeoutMs) {
        return loop.send(
                new Node(1, "127.0.0.1", server.getLocalPort()),
                EnvelopeProtocol.BROKER_CALL.wrap(new byte[1]),
                new Timeouts(unsentTimeoutMs, Timeouts.NEVER),
                response -> response,
                failure -> new IllegalStateException(failure.reason() + " " + failure.kind()));
    }

    private static void assertFails(CompletableFuture<?> result, String expected) {
        assertThat(result)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining(expected);
    }
}
