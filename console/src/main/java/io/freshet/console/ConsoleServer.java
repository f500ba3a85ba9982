// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.Localhost;
import io.freshet.common.runtime.Threads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Health, metrics, the user interface and what others hang into {@link #routes()}, over HTTP, on one event loop of its own. Started and
 * closed by one thread.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long MAX_BODY_BYTES_TOGETHER = Math.min(32L << 20, HEAP_BYTES / 16);
    private static final long MAX_UNSENT_BYTES_TOGETHER = Math.min(64L << 20, HEAP_BYTES / 8);
    private static final int MAX_CONNECTIONS = 256;
    private static final int CLOSE_TIMEOUT_MS = 2000;

    private final EventLoopGroup eventLoop = new NioEventLoopGroup(1, Threads.factory("freshet-console"));
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final WebRoutes routes;
    /** Signing for a handshake takes milliseconds, in which the event loop answers others. It has no thread before the first one. */
    private final ExecutorService handshakes = Threads.pool("freshet-console-handshakes", 1, MAX_CONNECTIONS);

    private final Channel listener;

    /**
     * Where to listen.
     *
     * @param port 0 picks a free one
     * @param tls null for plain HTTP
     */
    public record Address(String host, int port, @Nullable WebTls tls) {}

    private ConsoleServer(String key, Address where, HealthSource health, WebRoutes routes) {
        this.routes = routes;
        new HealthPages(health).addTo(routes);
        InetSocketAddress address = new InetSocketAddress(where.host, where.port);
        boolean isLoopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
        HttpConnection.Shared shared = new HttpConnection.Shared(
                routes,
                new SiteCheck(isLoopback),
                new Connections(MAX_CONNECTIONS),
                new MemoryBudget(MAX_BODY_BYTES_TOGETHER),
                new MemoryBudget(MAX_UNSENT_BYTES_TOGETHER));
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new Initializer(shared, where.tls));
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
                        .childAttr(Incoming.CLIENT_HOST, first.getAddress())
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

    /** Where other parts of the server add pages, also while it runs. */
    public WebRoutes routes() {
        return routes;
    }

    public int boundPort() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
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
        Threads.stop(handshakes, Duration.ofMillis(CLOSE_TIMEOUT_MS));
    }

    private final class Initializer extends ChannelInitializer<SocketChannel> {
        private final HttpConnection.Shared shared;
        private final @Nullable WebTls tls;

        Initializer(HttpConnection.Shared shared, @Nullable WebTls tls) {
            this.shared = shared;
            this.tls = tls;
        }

        @Override
        protected void initChannel(SocketChannel channel) {
            connections.add(channel);
            if (tls != null) {
                addTls(channel, tls);
            }
            RequestDecoder decoder = new RequestDecoder();
            channel.pipeline().addLast(decoder, new HttpResponseEncoder(), new HttpConnection(shared, decoder));
        }

        private void addTls(SocketChannel channel, WebTls tls) {
            InetSocketAddress client = channel.remoteAddress();
            SslHandler handler =
                    new SslHandler(tls.newEngine(client.getAddress(), client.getPort()), false, handshakes);
            handler.setHandshakeTimeoutMillis(tls.handshakeTimeoutMs());
            channel.pipeline().addLast(new PlainRequestNotice()).addLast(handler);
        }
    }
}
