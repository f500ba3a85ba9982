// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.ConnectionSettings.Growing;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.Selectable;

/**
 * How a node connects to the others for its commands.
 *
 * @param security makes connections (TLS, SASL); called once for each client, and closed with it
 */
public record EnvelopeSettings(ConnectionSettings connections, Supplier<ChannelBuilder> security) {
    /** Below the number of requests that the listener reads ahead. */
    private static final int MAX_IN_FLIGHT = 64;

    private static final int MAX_RESPONSE_BYTES = 100 << 20;
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final long IDLE_MS = 600_000;
    private static final Growing CONNECT_TIMEOUT = new Growing(3_000, 9_000);
    private static final Growing RECONNECT_BACKOFF = new Growing(20, 500);

    /** Without encryption, for the controller listener {@code listenerName}. */
    public static EnvelopeSettings plaintext(int nodeId, String listenerName) {
        return of(nodeId, () -> {
            PlaintextChannelBuilder builder = new PlaintextChannelBuilder(new ListenerName(listenerName));
            builder.configure(Map.of());
            return builder;
        });
    }

    /** The usual limits, with connections that {@code security} makes. */
    public static EnvelopeSettings of(int nodeId, Supplier<ChannelBuilder> security) {
        ConnectionSettings connections = new ConnectionSettings(
                "freshet-commands-" + nodeId,
                MAX_IN_FLIGHT,
                MAX_RESPONSE_BYTES,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                REQUEST_TIMEOUT_MS,
                IDLE_MS,
                CONNECT_TIMEOUT,
                RECONNECT_BACKOFF,
                true);
        return new EnvelopeSettings(connections, security);
    }
}
