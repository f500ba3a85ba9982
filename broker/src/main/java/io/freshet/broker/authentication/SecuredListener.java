// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.protocol.ListenerSecurity;
import io.freshet.protocol.NativeTls;
import io.freshet.protocol.SaslMechanisms;
import java.net.InetAddress;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.jspecify.annotations.Nullable;

/** One listener's security by Kafka's classes: TLS keys, SASL servers, and the principal builder that names its clients. */
final class SecuredListener implements ListenerSecurity {
    private final SecurityProtocol protocol;
    private final Principals principals;
    private final @Nullable ListenerTls keys;
    private final @Nullable SaslServers saslServers;

    SecuredListener(
            SecurityProtocol protocol,
            Principals principals,
            @Nullable ListenerTls keys,
            @Nullable SaslServers saslServers) {
        this.protocol = protocol;
        this.principals = principals;
        this.keys = keys;
        this.saslServers = saslServers;
    }

    @Override
    public SecurityProtocol protocol() {
        return protocol;
    }

    @Override
    public @Nullable SSLEngine newTlsEngine(InetAddress client, int port) {
        return keys == null ? null : keys.newEngine(client, port);
    }

    @Override
    public @Nullable NativeTls nativeTls() {
        return keys == null ? null : keys.nativeTls();
    }

    @Override
    public KafkaPrincipal identify(Peer peer) {
        if (saslServers != null) {
            return KafkaPrincipal.ANONYMOUS; // until the client has logged in
        }
        return principals.of(
                peer.tls() == null
                        ? new PlaintextAuthenticationContext(peer.address(), peer.listenerName())
                        : new SslAuthenticationContext(peer.tls(), peer.address(), peer.listenerName()));
    }

    @Override
    public @Nullable SaslMechanisms saslMechanisms() {
        return saslServers;
    }
}
