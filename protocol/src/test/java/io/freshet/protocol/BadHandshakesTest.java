// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.protocol.ListenerSecurity.Peer;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/** Clients of a TLS listener that never get as far as its certificate. */
class BadHandshakesTest extends ServerOnSockets {
    private static final byte[] HALF_A_HELLO = {22, 3, 1, 2, 0};
    private static final long NEVER_MS = 600_000;

    private record WithoutKey(SSLContext context) implements ListenerSecurity {
        @Override
        public SecurityProtocol protocol() {
            return SecurityProtocol.SSL;
        }

        @Override
        public SSLEngine newTlsEngine(InetAddress client, int port) {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            return engine;
        }

        @Override
        public KafkaPrincipal identify(Peer peer) {
            return KafkaPrincipal.ANONYMOUS;
        }
    }

    private RawClient connect(long timeoutMs) throws Exception {
        Listener listener = new Listener("PLAINTEXT", "127.0.0.1", 0, new WithoutKey(SSLContext.getDefault()));
        start(
                KafkaServerConfig.defaults(List.of(listener))
                        .withLimits(KafkaServerConfig.Limits.defaults().withHandshakeTimeoutMs(timeoutMs)),
                request -> request.respond(noGroups()));
        return new RawClient(port);
    }

    @Test
    void halfAHelloIsCutOffInTime() throws Exception {
        try (RawClient client = connect(200)) {
            client.send(HALF_A_HELLO);

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(errors("tls")).isOne();
        }
    }

    @Test
    void aClientThatLeavesIsCounted() throws Exception {
        try (RawClient client = connect(NEVER_MS)) {
            client.send(HALF_A_HELLO);
        }

        await().until(() -> errors("tls") == 1);
    }

    @Test
    void aConnectionThatSendsNothingIsNotCounted() throws Exception {
        RawClient probe = connect(NEVER_MS);
        await().until(() -> meters.get("freshet.network.connections").gauge().value() == 1);
        probe.close();
        await().until(() -> meters.get("freshet.network.connections").gauge().value() == 0);

        await().during(Duration.ofMillis(100)).until(() -> errors("tls") == 0);
    }

    @Test
    void aRequestWithoutTlsIsRejectedAtOnce() throws Exception {
        try (RawClient client = connect(NEVER_MS)) {
            client.send(RawClient.frame(listGroups(), 1));

            await().until(() -> errors("tls") == 1
                    && meters.get("freshet.network.connections").gauge().value() == 0);
        }
    }
}
