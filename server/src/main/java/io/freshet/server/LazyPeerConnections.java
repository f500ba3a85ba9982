// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.log.PeerRequests;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/**
 * Connections to other brokers that are opened on the first request, because most brokers never send one. They are not shared, since a
 * response that must be read from objects delays later ones. Thread-safe.
 */
final class LazyPeerConnections implements BrokerRequests, AutoCloseable {
    private final Supplier<PeerRequests> opener;
    /** Guarded by this object's lock, as is the next one. */
    private @Nullable PeerRequests opened;

    private boolean isClosed;

    LazyPeerConnections(Supplier<PeerRequests> opener) {
        this.opener = opener;
    }

    @Override
    public CompletableFuture<AbstractResponse> send(
            Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        PeerRequests peers;
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(new FreshetException(
                        ErrorKind.UNAVAILABLE, "This broker is shutting down; send the request to another broker"));
            }
            peers = opened;
            if (peers == null) {
                peers = opener.get();
                opened = peers;
            }
        }
        return peers.send(to, request);
    }

    @Override
    public void close() {
        PeerRequests peers;
        synchronized (this) {
            isClosed = true;
            peers = opened;
        }
        if (peers != null) {
            peers.close();
        }
    }
}
