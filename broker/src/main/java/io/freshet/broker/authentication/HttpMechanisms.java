// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.util.List;
import org.apache.kafka.common.Endpoint;

/** The SASL mechanisms of the Kafka listeners with which HTTP callers can authenticate. */
public record HttpMechanisms(PasswordAuthenticator passwords, BearerAuthenticator bearers) {
    /** For a node that serves no clients. */
    public static HttpMechanisms none() {
        return new HttpMechanisms(PasswordAuthenticator.none(), BearerAuthenticator.none());
    }

    public static HttpMechanisms of(ListenerSecurities securities, List<Endpoint> listeners) {
        return new HttpMechanisms(
                PasswordAuthenticator.of(securities, listeners), BearerAuthenticator.of(securities, listeners));
    }

    /** How long the response to a failed attempt is delayed. */
    public long failureDelayMs() {
        return Math.max(passwords.failureDelayMs(), bearers.failureDelayMs());
    }
}
