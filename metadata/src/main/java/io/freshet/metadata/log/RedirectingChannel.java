// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/** A channel that replaces the destinations of requests. Responses have the original destination as their source. Thread-safe. */
@SuppressWarnings("try") // close() may throw what the interface lets it
final class RedirectingChannel extends ForwardingChannel {
    private final UnaryOperator<Node> destinations;

    RedirectingChannel(NetworkChannel owned, UnaryOperator<Node> destinations) {
        super(owned);
        this.destinations = destinations;
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        Node original = request.destination();
        Node actual = destinations.apply(original);
        if (actual.equals(original)) {
            return owned.send(request);
        }
        return owned.send(new RaftRequest.Outbound(
                        request.correlationId(), request.data(), actual, request.createdTimeMs()))
                .thenApply(response -> new RaftResponse.Inbound(response.correlationId(), response.data(), original));
    }
}
