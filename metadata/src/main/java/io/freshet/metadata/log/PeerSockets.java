// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.ConnectionSettings.Growing;
import java.util.Map;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.raft.KafkaNetworkChannel;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.QuorumConfig;

/**
 * The way to the controller listeners of the quorum's other nodes: Kafka's network client with the numbers of Kafka's own
 * controllers, but for the time that connecting may take. One thread per channel; connections are made when they are needed and
 * made again after a failure.
 */
public final class PeerSockets {
    private static final long IDLE_MS = 600_000;
    private static final int MAX_IN_FLIGHT = 1;
    private static final Growing RECONNECT_BACKOFF = new Growing(50, 500);
    private static final int RECEIVE_BUFFER_BYTES = 102_400;

    /**
     * The kernel retries a connection attempt after 1, 3, 7, 15 and 31 s, so an attempt that started during a network partition is slow to
     * detect recovery, whereas a new one succeeds immediately. Kafka's default of 10 to 30 s would keep a node disconnected for that long.
     */
    private static final Growing CONNECT_TIMEOUT = new Growing(2_000, 4_000);

    private PeerSockets() {}

    /**
     * Opens a channel, running at once.
     *
     * @param listenerName the controllers' listener, as in the voter set
     * @param connections makes connections to it, with TLS and SASL as it asks; closed with the channel
     * @param overrides as {@link RaftLogSettings#overrides()}
     */
    public static NetworkChannel open(
            String listenerName,
            ChannelBuilder connections,
            int nodeId,
            Map<String, String> overrides,
            Clock clock,
            Metrics metrics) {
        ClockTime time = new ClockTime(clock);
        int requestTimeoutMs = new QuorumConfig(RaftLogSettings.config(overrides)).requestTimeoutMs();
        ListenerName listener = new ListenerName(listenerName);
        KafkaNetworkChannel channel = new KafkaNetworkChannel(
                time,
                listener,
                settings("raft-client-" + nodeId, MAX_IN_FLIGHT, requestTimeoutMs, true)
                        .newClient(connections, time, metrics, "raft-channel"),
                requestTimeoutMs,
                "freshet-raft");
        channel.start();
        return new RedirectingChannel(channel, new ConnectionIds()::of);
    }

    /**
     * A client of other nodes' listeners, to be polled by one thread and closed by it.
     *
     * @param connections makes connections to one listener; closed with the client
     */
    public static KafkaClient client(
            ChannelBuilder connections, String clientId, int maxInFlight, int requestTimeoutMs, Clock clock) {
        return settings(clientId, maxInFlight, requestTimeoutMs, true).newClient(connections, new ClockTime(clock));
    }

    static ConnectionSettings settings(
            String clientId, int maxInFlight, int requestTimeoutMs, boolean discoversVersions) {
        return new ConnectionSettings(
                clientId,
                maxInFlight,
                NetworkReceive.UNLIMITED,
                RECEIVE_BUFFER_BYTES,
                requestTimeoutMs,
                IDLE_MS,
                CONNECT_TIMEOUT,
                RECONNECT_BACKOFF,
                discoversVersions);
    }
}
