// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import java.net.InetAddress;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** How a listener protects its connections, and how it learns who their clients are. Called on event loops; does not block. */
public interface ListenerSecurity {
    /** No encryption, and everybody is {@code User:ANONYMOUS}. */
    ListenerSecurity PLAINTEXT = new ListenerSecurity() {
        @Override
        public SecurityProtocol protocol() {
            return SecurityProtocol.PLAINTEXT;
        }

        @Override
        public @Nullable SSLEngine newTlsEngine(InetAddress client, int port) {
            return null;
        }

        @Override
        public KafkaPrincipal identify(Peer peer) {
            return KafkaPrincipal.ANONYMOUS;
        }
    };

    SecurityProtocol protocol();

    default boolean hasTls() {
        return protocol() == SecurityProtocol.SSL || protocol() == SecurityProtocol.SASL_SSL;
    }

    /** This server's end of TLS with one client; null on a listener without TLS. */
    @Nullable
    SSLEngine newTlsEngine(InetAddress client, int port);

    /** What serves clients of TLS 1.3 instead of {@link #newTlsEngine}; null if nothing does. */
    default @Nullable NativeTls nativeTls() {
        return null;
    }

    /** Who a client is that does not log in: by its certificate, if it has shown one. Called once for each connection. */
    KafkaPrincipal identify(Peer peer);

    /** How clients log in; null on a listener without SASL. */
    default @Nullable SaslMechanisms saslMechanisms() {
        return null;
    }

    /**
     * The other end of a connection.
     *
     * @param tls the session once the handshake is over; null without TLS
     */
    record Peer(
            InetAddress address,
            String listenerName,
            @Nullable SSLSession tls) {}
}
