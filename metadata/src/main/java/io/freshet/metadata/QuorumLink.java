// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.metadata.log.PeerSockets;
import io.freshet.metadata.remote.CommandRouting;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.raft.NetworkChannel;

/**
 * How a node reaches the other nodes of its quorum.
 *
 * @param bootstrapServers {@code host:port} of nodes to ask for the leader while the voter set is not known; empty for a quorum of one
 * @param ownedChannel carries Raft's requests (see {@link PeerSockets#open}); closed with the node
 * @param routing forwards commands to the leader; without it, a node that is not the leader rejects them
 * @param ownListeners where others reach this node, by the name of the listener; that of the channel may be left out
 */
public record QuorumLink(
        List<String> bootstrapServers,
        NetworkChannel ownedChannel,
        Optional<CommandRouting> routing,
        Map<String, InetSocketAddress> ownListeners) {
    public QuorumLink {
        bootstrapServers = List.copyOf(bootstrapServers);
        ownListeners = Map.copyOf(ownListeners);
    }

    /** With one listener. */
    public QuorumLink(List<String> bootstrapServers, NetworkChannel ownedChannel, Optional<CommandRouting> routing) {
        this(bootstrapServers, ownedChannel, routing, Map.of());
    }

    /** Without a way for commands. */
    public QuorumLink(List<String> bootstrapServers, NetworkChannel ownedChannel) {
        this(bootstrapServers, ownedChannel, Optional.empty());
    }
}
