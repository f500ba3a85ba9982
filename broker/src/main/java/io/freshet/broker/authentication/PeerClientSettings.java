// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.config.PeerListener;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ListenerName;

/** This node's way to other brokers, as settings of Kafka's own clients. */
public final class PeerClientSettings {
    private static final String KEYS = "ssl.";
    private static final String LOGINS = "sasl.";

    private PeerClientSettings() {}

    /** Everything but {@code bootstrap.servers}. */
    public static Map<String, Object> of(PeerListener listener, NodeSecurity node) {
        ListenerName name = new ListenerName(listener.name());
        Map<String, Object> settings = new HashMap<>();
        Map<String, Object> values = ListenerValues.of(node.config(), name);
        values.forEach((key, value) -> {
            if (value != null && (key.startsWith(KEYS) || key.startsWith(LOGINS))) {
                settings.put(key, value);
            }
        });
        node.tlsOf(listener).ifPresent(tls -> tls.configureClient(settings));
        settings.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, listener.protocol().name);
        settings.put(SaslConfigs.SASL_MECHANISM, listener.saslMechanism());
        Object authentication = values.get(
                new MechanismSetup(name, listener.saslMechanism(), values).key(SaslConfigs.SASL_JAAS_CONFIG));
        if (authentication != null) {
            settings.put(SaslConfigs.SASL_JAAS_CONFIG, authentication);
        }
        return settings;
    }
}
