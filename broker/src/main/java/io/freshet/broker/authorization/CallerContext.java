// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.protocol.Caller;
import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A caller as Kafka's authorizer takes it, which looks at its name and host only. */
record CallerContext(Caller caller) implements AuthorizableRequestContext {
    private static final int NONE = -1;

    @Override
    public String listenerName() {
        return caller.listenerName();
    }

    @Override
    public SecurityProtocol securityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    @Override
    public KafkaPrincipal principal() {
        return caller.principal();
    }

    @Override
    public InetAddress clientAddress() {
        return caller.clientAddress();
    }

    @Override
    public int requestType() {
        return NONE;
    }

    @Override
    public int requestVersion() {
        return NONE;
    }

    @Override
    public String clientId() {
        return "";
    }

    @Override
    public int correlationId() {
        return NONE;
    }
}
