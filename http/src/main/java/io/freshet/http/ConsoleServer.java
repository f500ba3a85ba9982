// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import com.sun.management.UnixOperatingSystemMXBean;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.Localhost;
import io.freshet.common.runtime.Threads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Health, metrics, the user interface and what others hang into {@link #routes()}, over HTTP, on one event loop of its own. Started and
 * closed by one thread.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long MAX_BODY_BYTES_TOGETHER = Math.min(32L << 20, HEAP_BYTES / 16);
    private static final long MAX_UNSENT_BYTES_TOGETHER = Math.min(64L << 20, HEAP_BYTES / 8);
    /** Most of the file descriptors are left to Kafka clients and to storage. */
    private static final int MAX_OPEN_CONNECTIONS =
            (int) Math.max(256, Math.min(16_384, Math.min(HEAP_BYTES / (32 << 10), maxFileDescriptors() / 4)));
    /** Each can hold about 100 KiB of headers and buffers outside the memory budgets. */
    private static final int MAX_ACTIVE_CONNECTIONS =
            (int) Math.min(MAX_OPEN_CONNECTIONS, Math.max(512, Math.min(1024, HEAP_BYTES >> 20)));

    private static final int CLOSE_TIMEOUT_MS = 2000;

    private final EventLoopGroup eventLoop =
            new MultiThreadIoEventLoopGroup(1, Threads.factory("freshet-console"), NioIoHandler.newFactory());
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final WebRoutes routes;
    /** Signing a handshake takes milliseconds, so it runs here while the event loop serves other clients. Threads start on first use. */
    private final ExecutorService handshakes =
            Threads.pool("freshet-console-handshakes", 1, 2 * MAX_ACTIVE_CONNECTIONS);

    private final ExecutorService streams = Threads.pool("freshet-console-streams", 1, 2 * MAX_ACTIVE_CONNECTIONS);
    private final Connections active = new Connections(MAX_ACTIVE_CONNECTIONS);
    private final ConnectionQueue queue;
    private final Channel listener;

    /**
     * Where to listen.
     *
     * @param port 0 picks a free one
     * @param tls null for plain HTTP
     */
    public record Address(String host, int port, @Nullable WebTls tls, AllowedHosts hosts) {
        /** Without further host names. */
        public Address(String host, int port, @Nullable WebTls tls) {
            this(host, port, tls, AllowedHosts.LOCAL);
        }
    }

    private ConsoleServer(String key, Address where, HealthSource health, WebRoutes routes) {
        this.routes = routes;
        new HealthEndpoints(health).addTo(routes);
        InetSocketAddress address = new InetSocketAddress(where.host, where.port);
        boolean isLoopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
        HttpConnection.Shared shared = new HttpConnection.Shared(
                routes,
                new CrossSiteCheck(isLoopback, where.hosts),
                new ProxyWarning(key, isLoopback ? where.hosts.isAnonymous() : () -> false, LOG::warn),
                active,
                new MemoryBudget(MAX_BODY_BYTES_TOGETHER),
                new MemoryBudget(MAX_UNSENT_BYTES_TOGETHER),
                new MemoryBudget(0), // one response at a time
                streams);
        HttpProtocol protocol = new HttpProtocol(shared, where.tls, handshakes);
        this.queue = new ConnectionQueue(MAX_OPEN_CONNECTIONS, active, routes, protocol, eventLoop.next());
        // Netty's default accept backlog is the maximum that the kernel allows.
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new Initializer());
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        this.listener = bound.channel();
        if (!bound.isSuccess()) {
            stopLoop();
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to bind the HTTP listener to " + where.host + ":" + where.port + " ("
                            + bound.cause().getMessage() + "); free the port or change " + key,
                    bound.cause());
        }
        // This bind may fail, as it does without IPv6.
        InetSocketAddress first = (InetSocketAddress) listener.localAddress();
        Localhost.otherAddress(where.host, first)
                .map(other -> bootstrap
                        .clone()
                        .childAttr(IncomingRequest.CLIENT_HOST, first.getAddress())
                        .bind(other)
                        .awaitUninterruptibly())
                .filter(ChannelFuture::isSuccess)
                .ifPresent(second -> listener.closeFuture()
                        .addListener(closed -> second.channel().close()));
    }

    /** Serves {@code routes}, to which it adds the probes and the console's files. */
    public static ConsoleServer start(Address address, HealthSource health, WebRoutes routes) {
        new UiFiles().addTo(routes);
        return new ConsoleServer("http.listener", address, health, routes);
    }

    /**
     * Serves {@code routes} and the probes, without the console's files.
     *
     * @param key the configuration key of the address, for error messages
     */
    public static ConsoleServer startApi(String key, Address address, HealthSource health, WebRoutes routes) {
        return new ConsoleServer(key, address, health, routes);
    }

    /** Serves {@code /metrics} and the probes to everyone, for a process that is not a node. {@code metrics} must not block. */
    public static ConsoleServer startMetrics(String key, String host, int port, Supplier<String> metrics) {
        WebRoutes routes = new WebRoutes();
        routes.add(Route.open(
                "/metrics",
                request -> CompletableFuture.completedFuture(new WebResponse(
                        200, WebResponse.PROMETHEUS, Map.of(), metrics.get().getBytes(StandardCharsets.UTF_8)))));
        HealthSource healthy = new HealthSource() {
            @Override
            public List<String> notReadyReasons() {
                return List.of();
            }

            @Override
            public boolean isLive() {
                return true;
            }
        };
        return startApi(
                key, new Address(host, port, null, new AllowedHosts(List.of("*"), () -> true)), healthy, routes);
    }

    /** The routes to which other components add endpoints, including at runtime. */
    public WebRoutes routes() {
        return routes;
    }

    public int boundPort() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** The number of open connections. Thread-safe. */
    public int openConnections() {
        return queue.openCount();
    }

    /** The number of connections whose request has not been read because the listener is busy. Thread-safe. */
    public int waitingConnections() {
        return queue.waitingCount();
    }

    /** The number of requests that were rejected because the listener was busy. Thread-safe. */
    public long rejectedRequests() {
        return active.rejectedCount();
    }

    private static long maxFileDescriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** Stops listening and closes all connections, within a few seconds. */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly(CLOSE_TIMEOUT_MS);
        connections.close().awaitUninterruptibly(CLOSE_TIMEOUT_MS);
        stopLoop();
    }

    private void stopLoop() {
        eventLoop
                .shutdownGracefully(0, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2L * CLOSE_TIMEOUT_MS);
        Threads.stop(streams, Duration.ofMillis(CLOSE_TIMEOUT_MS));
        Threads.stop(handshakes, Duration.ofMillis(CLOSE_TIMEOUT_MS));
    }

    private final class Initializer extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            connections.add(channel);
            queue.add(channel);
        }
    }
}
