// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/**
 * What a node does with the keys of a listener, and the checks that follow from it. Other nodes are assumed to have the same settings.
 *
 * @param isServed whether this node accepts connections on the listener
 * @param isBetweenNodes whether this node connects to other nodes on it
 * @param host the name by which other nodes connect to this one; null if they do not
 */
record TlsUse(
        boolean isServed, boolean isBetweenNodes, @Nullable String host) {
    static final TlsUse FOR_CLIENTS = new TlsUse(true, false, null);

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** What can be wrong with material that loads. */
    enum Defect {
        VALIDITY,
        SERVER_USAGE,
        CLIENT_USAGE,
        TRUST,
        HOST
    }

    /** The defects of {@code material}, each with a description. */
    Map<Defect, String> defects(TlsMaterial material, Instant now) throws GeneralSecurityException {
        Map<Defect, String> defects = new EnumMap<>(Defect.class);
        boolean authenticates = isBetweenNodes && requestsCertificate(material.newServerEngine("", 0));
        for (List<X509Certificate> chain : material.chains()) {
            X509Certificate own = chain.get(0);
            Instant start = own.getNotBefore().toInstant();
            Instant end = own.getNotAfter().toInstant();
            if (now.isBefore(start) || now.isAfter(end)) {
                defects.put(Defect.VALIDITY, "the certificate is valid only from " + start + " to " + end);
            }
            if (isServed && !allows(own, SERVER_AUTH)) {
                defects.put(Defect.SERVER_USAGE, "the certificate's extended key usage lacks serverAuth");
            }
            if (authenticates && !allows(own, CLIENT_AUTH)) {
                defects.put(
                        Defect.CLIENT_USAGE,
                        "the certificate's extended key usage lacks clientAuth, which nodes need to connect to each other");
            }
        }
        if (isBetweenNodes && !material.chains().isEmpty()) {
            failure(material, material, null)
                    .ifPresent(why -> defects.put(
                            Defect.TRUST, "nodes with this truststore would reject the certificate (" + why + ")"));
            if (host != null) {
                failure(material, material, host)
                        .ifPresent(why -> defects.put(
                                Defect.HOST,
                                "nodes could not connect to the advertised host " + host + " (" + why + ")"));
            }
        }
        return defects;
    }

    private static boolean allows(X509Certificate certificate, String usage) throws GeneralSecurityException {
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
    }

    private static boolean requestsCertificate(SSLEngine server) {
        return server.getNeedClientAuth() || server.getWantClientAuth();
    }

    /** Why a node with the material {@code client} cannot connect to one with {@code server}; empty if it can. */
    static Optional<String> failure(TlsMaterial client, TlsMaterial server, @Nullable String host) {
        try {
            connect(client, server, host);
            return Optional.empty();
        } catch (SSLException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the server's session.
     *
     * @param host is verified against the certificate, unless it is null
     */
    static SSLSession connect(TlsMaterial client, TlsMaterial server, @Nullable String host) throws SSLException {
        Object verification = client.snapshot().values().get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
        SSLEngine accepting = server.newServerEngine("", 0);
        if (requestsCertificate(accepting)) {
            accepting.setNeedClientAuth(true); // otherwise a node would silently become anonymous
        }
        // Port -1 keeps the session out of the cache, so that a later handshake cannot resume it and skip the checks.
        SSLEngine connecting = client.engines()
                .createClientSslEngine(
                        host == null ? "" : host, -1, host != null && verification instanceof String name ? name : "");
        return LocalHandshake.run(connecting, accepting);
    }
}
