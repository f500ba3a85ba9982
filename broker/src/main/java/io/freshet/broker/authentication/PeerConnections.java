// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.PeerListener;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Connections from this node to others, secured as their listener requires, with the keys and credentials in this node's configuration. */
public final class PeerConnections {
    private PeerConnections() {}

    /**
     * Returns a builder of connections to {@code listener}, which the caller must close.
     *
     * @throws FreshetException INVALID if the configuration has no usable keys or credentials for the listener
     */
    public static ChannelBuilder to(PeerListener listener, NodeSecurity node) {
        AbstractConfig config =
                node.tlsOf(listener).map(tls -> using(tls, node.config())).orElse(node.config());
        boolean hasSasl = listener.protocol() == SecurityProtocol.SASL_SSL
                || listener.protocol() == SecurityProtocol.SASL_PLAINTEXT;
        if (hasSasl && lacksKerberosKey(listener, config)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Nodes authenticate to each other on listener " + listener.name()
                            + " with GSSAPI by default, but this node has no Kerberos keytab. Set"
                            + " sasl.mechanism.inter.broker.protocol for brokers and"
                            + " sasl.mechanism.controller.protocol for controllers, or set"
                            + " inter.broker.listener.name to a dedicated PLAINTEXT listener.");
        }
        try {
            return node.ownConnections()
                    .track(ChannelBuilders.clientChannelBuilder(
                            listener.protocol(),
                            JaasContext.Type.SERVER,
                            config,
                            new ListenerName(listener.name()),
                            listener.saslMechanism(),
                            Time.SYSTEM,
                            new LogContext()));
        } catch (KafkaException | IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "This node cannot connect to other nodes on listener " + listener.name() + ": " + Causes.of(e)
                            + ". Check the ssl.* and sasl.* configurations, or set inter.broker.listener.name"
                            + " to a dedicated PLAINTEXT listener.",
                    e);
        }
    }

    private static AbstractConfig using(ListenerTls tls, AbstractConfig config) {
        Map<String, Object> values = new HashMap<>(config.originals());
        String prefix = new ListenerName(tls.listener()).configPrefix();
        values.put(prefix + SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, AcceptedEngines.class);
        values.put(AcceptedEngines.SOURCE, tls);
        return new AbstractConfig(KafkaSettings.DEFINITION, values, false);
    }

    private static boolean lacksKerberosKey(PeerListener listener, AbstractConfig config) {
        ListenerName name = new ListenerName(listener.name());
        MechanismSetup setup = new MechanismSetup(name, listener.saslMechanism(), ListenerValues.of(config, name));
        return setup.isKerberos() && !setup.hasModule();
    }
}
