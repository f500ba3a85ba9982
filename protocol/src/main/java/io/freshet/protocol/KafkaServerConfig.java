// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.netty.util.internal.PlatformDependent;
import java.util.List;

/** What the front end listens on, what it allows, and how it sets up sockets. */
public record KafkaServerConfig(
        List<Listener> listeners, Limits limits, Sockets sockets, ResponseMemory.Limits responses) {

    public KafkaServerConfig {
        listeners = List.copyOf(listeners);
    }

    /** Kafka's defaults for {@code listeners}. */
    public static KafkaServerConfig defaults(List<Listener> listeners) {
        return new KafkaServerConfig(
                listeners, Limits.defaults(), Sockets.defaults(), ResponseMemory.Limits.forThisProcess(Long.MAX_VALUE));
    }

    public KafkaServerConfig withLimits(Limits limits) {
        return new KafkaServerConfig(listeners, limits, sockets, responses);
    }

    public KafkaServerConfig withResponses(ResponseMemory.Limits responses) {
        return new KafkaServerConfig(listeners, limits, sockets, responses);
    }

    public KafkaServerConfig withSockets(Sockets sockets) {
        return new KafkaServerConfig(listeners, limits, sockets, responses);
    }

    /**
     * Limits on the resources that clients may use.
     *
     * @param maxFrameBytes largest request, {@code socket.request.max.bytes}
     * @param requestMemoryBytes memory for frames that are being read or await a response, across all connections; reading pauses above it
     * @param maxRequestsInFlight the number of in-flight requests at which reading from a connection pauses; produce requests exceed
     *     it while there is memory for them
     * @param maxConnections connections in all, {@code max.connections}
     * @param maxConnectionsPerIp connections of one client address, {@code max.connections.per.ip}
     * @param idleMs idle time after which a connection is closed, {@code connections.max.idle.ms}
     * @param handshakeTimeoutMs the timeout for the TLS handshake, and then for authentication
     * @param closeTimeoutMs how long {@link KafkaServer#close()} waits for requests in flight
     */
    public record Limits(
            int maxFrameBytes,
            long requestMemoryBytes,
            int maxRequestsInFlight,
            int maxConnections,
            int maxConnectionsPerIp,
            long idleMs,
            long handshakeTimeoutMs,
            long closeTimeoutMs) {
        /** As long as Kafka's clients try to connect at most. */
        private static final long HANDSHAKE_TIMEOUT_MS = 30_000;

        /** Direct memory that this process may use in all, in bytes. */
        public static long directMemoryBytes() {
            return PlatformDependent.maxDirectMemory();
        }

        public static Limits defaults() {
            long memory = directMemoryBytes() / 4;
            return new Limits(
                    104_857_600,
                    memory,
                    100,
                    Integer.MAX_VALUE,
                    Integer.MAX_VALUE,
                    600_000,
                    HANDSHAKE_TIMEOUT_MS,
                    5_000);
        }

        public Limits withMaxFrameBytes(int bytes) {
            return new Limits(
                    bytes,
                    requestMemoryBytes,
                    maxRequestsInFlight,
                    maxConnections,
                    maxConnectionsPerIp,
                    idleMs,
                    handshakeTimeoutMs,
                    closeTimeoutMs);
        }

        public Limits withRequestMemoryBytes(long bytes) {
            return new Limits(
                    maxFrameBytes,
                    bytes,
                    maxRequestsInFlight,
                    maxConnections,
                    maxConnectionsPerIp,
                    idleMs,
                    handshakeTimeoutMs,
                    closeTimeoutMs);
        }

        public Limits withMaxConnections(int all, int perIp) {
            return new Limits(
                    maxFrameBytes,
                    requestMemoryBytes,
                    maxRequestsInFlight,
                    all,
                    perIp,
                    idleMs,
                    handshakeTimeoutMs,
                    closeTimeoutMs);
        }

        public Limits withIdleMs(long ms) {
            return new Limits(
                    maxFrameBytes,
                    requestMemoryBytes,
                    maxRequestsInFlight,
                    maxConnections,
                    maxConnectionsPerIp,
                    ms,
                    handshakeTimeoutMs,
                    closeTimeoutMs);
        }

        public Limits withHandshakeTimeoutMs(long ms) {
            return new Limits(
                    maxFrameBytes,
                    requestMemoryBytes,
                    maxRequestsInFlight,
                    maxConnections,
                    maxConnectionsPerIp,
                    idleMs,
                    ms,
                    closeTimeoutMs);
        }
    }

    /**
     * Threads and socket options.
     *
     * @param eventLoops network threads, {@code num.network.threads}; 0 means one per core
     * @param sendBufferBytes {@code socket.send.buffer.bytes}; −1 leaves it to the operating system
     * @param receiveBufferBytes {@code socket.receive.buffer.bytes}; −1 leaves it to the operating system
     * @param backlog connections waiting to be accepted, {@code socket.listen.backlog.size}
     * @param writeHighWaterBytes unsent response bytes of one connection above which reading from it pauses
     * @param preferNative use epoll where it is available
     */
    public record Sockets(
            int eventLoops,
            int sendBufferBytes,
            int receiveBufferBytes,
            int backlog,
            int writeHighWaterBytes,
            boolean preferNative) {

        public static Sockets defaults() {
            return new Sockets(0, -1, -1, 50, 1 << 20, true);
        }

        public Sockets withEventLoops(int count) {
            return new Sockets(count, sendBufferBytes, receiveBufferBytes, backlog, writeHighWaterBytes, preferNative);
        }

        public Sockets withBuffers(int sendBytes, int receiveBytes) {
            return new Sockets(eventLoops, sendBytes, receiveBytes, backlog, writeHighWaterBytes, preferNative);
        }

        public Sockets withBacklog(int count) {
            return new Sockets(
                    eventLoops, sendBufferBytes, receiveBufferBytes, count, writeHighWaterBytes, preferNative);
        }

        public Sockets withPreferNative(boolean prefer) {
            return new Sockets(eventLoops, sendBufferBytes, receiveBufferBytes, backlog, writeHighWaterBytes, prefer);
        }
    }
}
