// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.access;

import io.freshet.broker.config.ServerConfig;
import java.util.List;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** How clients authenticate on this broker's listeners. */
public record Listeners(ServerConfig config) {
    /** The names of those that accept clients without authentication. */
    public List<String> anonymous() {
        return config.clientListeners().stream()
                .filter(listener -> listener.securityProtocol() == SecurityProtocol.PLAINTEXT
                        || (listener.securityProtocol() == SecurityProtocol.SSL
                                && !value(listener, "ssl.client.auth").equalsIgnoreCase("required")))
                .map(Endpoint::listener)
                .toList();
    }

    /** Without an inter-broker listener next to others, which is assumed to be on a private network. */
    public List<String> anonymousForClients() {
        return anonymous().stream()
                .filter(name -> config.clientListeners().size() == 1
                        || !name.equals(config.brokerPeers().name()))
                .toList();
    }

    /** Whether the JAAS configuration of a listener has a SASL/PLAIN password for the user. */
    public boolean hasPlainUser(String user) {
        return config.clientListeners().stream()
                .anyMatch(listener -> value(listener, "plain.sasl.jaas.config")
                        .replaceAll("\\s+", " ")
                        .contains(" user_" + user + "="));
    }

    private String value(Endpoint listener, String key) {
        return config.values()
                .getOrDefault(
                        new ListenerName(listener.listener()).configPrefix() + key,
                        config.values().getOrDefault(key, ""))
                .strip();
    }
}
