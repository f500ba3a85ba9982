// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.nio.channels.SelectionKey;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connections to other nodes, each with the certificates that lie on the disk when it is made. Used by one thread. */
final class RenewedConnections implements ChannelBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedConnections.class);

    private final ChannelBuilder connections;

    RenewedConnections(ChannelBuilder connections) {
        this.connections = connections;
    }

    @Override
    public KafkaChannel buildChannel(
            String id, SelectionKey key, int maxReceiveBytes, MemoryPool memory, ChannelMetadataRegistry registry) {
        if (connections instanceof Reconfigurable files) {
            try {
                files.reconfigure(Map.of()); // looks whether the files have changed
            } catch (KafkaException e) {
                LOG.error(
                        "Connections to other nodes keep using the old certificate because the new one cannot be"
                                + " used: {}",
                        Causes.of(e));
            }
        }
        return connections.buildChannel(id, key, maxReceiveBytes, memory, registry);
    }

    @Override
    public void configure(Map<String, ?> values) {
        throw new IllegalStateException("These connections are already configured");
    }

    @Override
    public void close() {
        connections.close();
    }
}
