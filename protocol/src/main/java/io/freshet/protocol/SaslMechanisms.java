// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.freshet.protocol.ListenerSecurity.Peer;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** How clients of one listener log in. Safe for use by many threads; what may block is not called on event loops. */
public interface SaslMechanisms {
    List<String> names();

    /** Largest request of a client that is not logged in, {@code sasl.server.max.receive.size}. */
    int maxRequestBytes();

    /** The delay before responding to a failed authentication, {@code connection.failed.authentication.delay.ms}. */
    long failureDelayMs();

    /** Starts authentication with {@code mechanism}, one of {@link #names()}. May block. */
    Exchange begin(String mechanism, Peer peer);

    /** An authentication in progress. Called by one thread at a time. */
    interface Exchange extends AutoCloseable {
        /**
         * Evaluates a client's token. May block.
         *
         * @throws org.apache.kafka.common.errors.SaslAuthenticationException if authentication fails; its message is for the client
         */
        Step evaluate(byte[] token);

        @Override
        void close();
    }

    /**
     * @param token for the client
     * @param identity who it is, once that is known
     */
    record Step(byte[] token, @Nullable Identity identity) {}

    /** @param lifetimeMs after which the client must log in again; 0 if it need not */
    record Identity(KafkaPrincipal principal, long lifetimeMs) {}
}
