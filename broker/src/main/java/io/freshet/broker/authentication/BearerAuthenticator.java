// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import static org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

import io.freshet.protocol.ListenerSecurity.Peer;
import io.freshet.protocol.SaslMechanisms.Exchange;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * Authenticates an identity provider's bearer token through the OAUTHBEARER mechanism of the Kafka listeners, so that it has the same principal
 * as there. Listeners that accept unsigned tokens are not used. Thread-safe.
 */
public final class BearerAuthenticator {
    /** The syntax of RFC 6750. It excludes the separators of the SASL message. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private final Map<String, SaslServers> byListener;

    private BearerAuthenticator(Map<String, SaslServers> byListener) {
        this.byListener = byListener;
    }

    static BearerAuthenticator none() {
        return new BearerAuthenticator(Map.of());
    }

    static BearerAuthenticator of(ListenerSecurities securities, List<Endpoint> listeners) {
        Map<String, SaslServers> byListener = new LinkedHashMap<>();
        for (Endpoint listener : listeners) {
            if (securities.of(listener.listener()).saslMechanisms() instanceof SaslServers servers
                    && servers.verifiesBearerTokens()) {
                byListener.put(listener.listener(), servers);
            }
        }
        return new BearerAuthenticator(byListener);
    }

    /** Whether no listener validates tokens. */
    public boolean isEmpty() {
        return byListener.isEmpty();
    }

    long failureDelayMs() {
        return byListener.values().stream()
                .mapToLong(SaslServers::failureDelayMs)
                .max()
                .orElse(0);
    }

    /**
     * The identity according to the first listener that accepts {@code token}. May block.
     *
     * @throws SaslAuthenticationException if none does
     */
    public Identity authenticate(String token, InetAddress address) {
        if (TOKEN.matcher(token).matches()) {
            byte[] message = ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(StandardCharsets.US_ASCII);
            for (Map.Entry<String, SaslServers> listener : byListener.entrySet()) {
                Peer peer = new Peer(address, listener.getKey(), null);
                try (Exchange exchange = listener.getValue().begin(OAUTHBEARER_MECHANISM, peer)) {
                    Identity identity = exchange.evaluate(message).identity();
                    if (identity != null) {
                        return identity;
                    }
                } catch (SaslAuthenticationException e) {
                    continue; // another listener may trust the issuer
                }
            }
        }
        throw new SaslAuthenticationException("invalid token");
    }
}
