// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.runtime.Threads;
import io.freshet.metadata.ListenerProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** Probes the listeners of registered brokers with TCP connections that carry no data. Safe for use by many threads. */
public final class SocketProbes implements AutoCloseable {
    /** Far below the operating system's own timeout, which Java also reports as a {@link ConnectException}. */
    private static final int TIMEOUT_MS = 500;

    private static final int THREADS = 8;
    private static final int MAX_QUEUED = 1_000;

    private final String listenerName;
    private final ExecutorService threads = Threads.pool("freshet-broker-probes", THREADS, MAX_QUEUED);

    /** @param listenerName the listener to probe; for a broker that does not have it, the first one by name is used */
    public SocketProbes(String listenerName) {
        this.listenerName = listenerName;
    }

    public ListenerProbe of(BrokerRegistration broker) {
        return broker.listeners().values().stream()
                .min(Comparator.comparing(
                                (Endpoint endpoint) -> !endpoint.listener().equals(listenerName))
                        .thenComparing(Endpoint::listener))
                .<ListenerProbe>map(Probe::new)
                .orElse(() -> CompletableFuture.completedFuture(ListenerProbe.Result.UNKNOWN));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private final class Probe implements ListenerProbe {
        private final Endpoint endpoint;

        /** The host name is not resolved again, because a refused connection to another address would prove nothing. */
        private volatile @Nullable InetSocketAddress reached;

        Probe(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public CompletableFuture<Result> connect() {
            try {
                return CompletableFuture.supplyAsync(this::connectNow, threads);
            } catch (RejectedExecutionException e) {
                return CompletableFuture.completedFuture(Result.UNKNOWN);
            }
        }

        private Result connectNow() {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                InetSocketAddress known = reached;
                InetSocketAddress address =
                        known == null ? new InetSocketAddress(endpoint.host(), endpoint.port()) : known;
                socket.connect(address, TIMEOUT_MS);
                reached = address;
                return Result.ACCEPTED;
            } catch (ConnectException e) {
                return Result.REFUSED;
            } catch (IOException | IllegalArgumentException e) {
                return Result.UNKNOWN;
            }
        }
    }
}
