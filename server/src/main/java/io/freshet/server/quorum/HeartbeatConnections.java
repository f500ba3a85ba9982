// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.QuorumNode;
import io.freshet.protocol.KafkaRequest;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Passes commands to the metadata node, and notifies it when a connection that carried heartbeats is closed. Safe for use by many threads. */
final class HeartbeatConnections {
    private final QuorumNode node;

    /** The last heartbeat of each open connection. */
    private final Map<String, BrokerHeartbeat> heartbeats = new ConcurrentHashMap<>();

    HeartbeatConnections(QuorumNode node) {
        this.node = node;
    }

    CompletableFuture<ByteBuffer> handle(KafkaRequest request, ByteBuffer command) {
        return node.handleCommand(command, heartbeat -> {
            String connectionId = request.connectionId();
            if (heartbeats.put(connectionId, heartbeat) == null) {
                request.whenDisconnected(() -> onClosed(connectionId));
            }
        });
    }

    private void onClosed(String connectionId) {
        BrokerHeartbeat last = heartbeats.remove(connectionId);
        if (last != null) {
            node.onDisconnect(last.brokerId(), last.brokerEpoch());
        }
    }
}
