// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.SaslMechanisms.Exchange;
import io.freshet.protocol.SaslMechanisms.Identity;
import io.freshet.protocol.SaslMechanisms.Step;
import java.util.function.Supplier;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One authentication exchange with one of Kafka's SASL servers. Used by one thread at a time. */
final class SaslExchange implements Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(SaslExchange.class);

    private final SaslServer server;
    private final Clock clock;
    private final long maxReauthMs;
    private final Supplier<KafkaPrincipal> principal;

    /**
     * @param maxReauthMs the session lifetime; unlimited if not positive
     * @param principal the authenticated principal, once the exchange is complete
     */
    SaslExchange(SaslServer server, Clock clock, long maxReauthMs, Supplier<KafkaPrincipal> principal) {
        this.server = server;
        this.clock = clock;
        this.maxReauthMs = maxReauthMs;
        this.principal = principal;
    }

    @Override
    public Step evaluate(byte[] token) {
        byte[] response;
        try {
            response = server.evaluateResponse(token);
        } catch (SaslException e) {
            // The cause may reveal whether a user exists, so it is only logged.
            throw new SaslAuthenticationException(
                    "Authentication failed during authentication due to invalid credentials with SASL mechanism "
                            + server.getMechanismName(),
                    e);
        }
        return new Step(
                response == null ? new byte[0] : response,
                server.isComplete() ? new Identity(principal.get(), lifetimeMs()) : null);
    }

    /** Until the credentials end, or the operator wants to see them again; 0 for ever. */
    private long lifetimeMs() {
        Object end =
                server.getNegotiatedProperty(SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
        long ofCredentials = end instanceof Long endMs ? Math.max(1, endMs - clock.wallMs()) : Long.MAX_VALUE;
        long lifetimeMs = Math.min(ofCredentials, maxReauthMs > 0 ? maxReauthMs : Long.MAX_VALUE);
        return lifetimeMs == Long.MAX_VALUE ? 0 : lifetimeMs;
    }

    @Override
    public void close() {
        try {
            server.dispose();
        } catch (SaslException e) {
            LOG.debug("Failed to dispose of a SASL server", e);
        }
    }
}
