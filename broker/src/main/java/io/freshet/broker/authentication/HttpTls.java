// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;

/**
 * TLS of the HTTP listener. It has the settings of a Kafka listener that is called {@value #NAME}, and users whose certificates it takes have
 * the names that they would have there. Safe for use by many threads.
 */
public final class HttpTls {
    /** As in {@code listener.name.http.}. */
    public static final String NAME = "HTTP";

    private final ListenerTls keys;
    private final Principals principals;
    private final boolean requestsCertificates;

    private HttpTls(ListenerTls keys, Principals principals, boolean requestsCertificates) {
        this.keys = keys;
        this.principals = principals;
        this.requestsCertificates = requestsCertificates;
    }

    /**
     * Reads keys and certificates.
     *
     * @throws FreshetException INVALID if the listener cannot speak TLS as configured
     */
    public static HttpTls open(NodeSecurity node) {
        AbstractConfig config = node.config();
        Map<String, Object> values = ListenerValues.of(config, new ListenerName(NAME));
        String clientAuth = ListenerValues.ownClientAuth(config, NAME);
        boolean asks = clientAuth == null && !"none".equals(values.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG));
        if (asks && !trustsSomebody(values)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The HTTP listener requests client certificates but has no truststore. Set"
                            + " listener.name.http.ssl.truststore.location to a file that contains the CA"
                            + " certificates.");
        }
        // As with SASL_SSL, clients need a certificate only if the listener's own ssl.client.auth requires one.
        return new HttpTls(node.tlsOf(NAME, SecurityProtocol.SASL_SSL), new Principals(values), asks);
    }

    /** Else Java would trust every public authority. */
    private static boolean trustsSomebody(Map<String, Object> values) {
        return Stream.of(
                        SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
                        SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
                        SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG)
                .anyMatch(key -> values.get(key) != null);
    }

    /** This server's end of TLS with one client. */
    public SSLEngine newEngine(InetAddress client, int port) {
        return keys.newEngine(client, port);
    }

    /** Whether users may log in by a certificate. */
    public boolean requestsCertificates() {
        return requestsCertificates;
    }

    /** Who has shown a certificate in {@code session}. */
    public Optional<KafkaPrincipal> user(InetAddress address, SSLSession session) {
        return requestsCertificates
                ? Optional.of(principals.of(new SslAuthenticationContext(session, address, NAME)))
                        .filter(user -> !user.equals(KafkaPrincipal.ANONYMOUS))
                : Optional.empty();
    }
}
