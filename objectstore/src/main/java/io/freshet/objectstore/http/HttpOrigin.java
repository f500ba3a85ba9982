// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import io.freshet.common.proxy.HttpProxy;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.resolver.NoopAddressResolverGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A server, and how to connect to it.
 *
 * @param address unresolved, so that each connection resolves the name again
 * @param tls null for plaintext
 * @param proxy null for direct connections
 * @param addresses those of the proxy, if there is one
 */
public record HttpOrigin(
        InetSocketAddress address,
        @Nullable SslContext tls,
        @Nullable HttpProxy proxy,
        HostAddresses addresses) {
    private static final int MIN_READ_BYTES = 2 << 10;
    private static final int FIRST_READ_BYTES = 16 << 10;

    /** Small enough to be still in a CPU cache when it is copied to its target. */
    private static final int MAX_READ_BYTES = 256 << 10;

    private static final int CONNECT_TIMEOUT_MS = 5_000;

    public HttpOrigin(InetSocketAddress address, @Nullable SslContext tls, @Nullable HttpProxy proxy) {
        this(address, tls, proxy, HostAddresses.of(proxy == null ? address.getHostString() : proxy.host()));
    }

    private static HttpProxyHandler newTunnel(HttpProxy proxy, InetAddress peer) {
        InetSocketAddress address = new InetSocketAddress(peer, proxy.port());
        return proxy.user() == null || proxy.password() == null
                ? new HttpProxyHandler(address)
                : new HttpProxyHandler(address, proxy.user(), proxy.password());
    }

    ChannelFuture connect(EventLoop loop, InetAddress peer, ChannelHandler connection) {
        HttpProxyHandler tunnel = proxy == null ? null : newTunnel(proxy, peer);
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .option(ChannelOption.TCP_NODELAY, true)
                // A server can reject a request before it has read the body. The response must outlast the failed
                // write.
                .option(ChannelOption.AUTO_CLOSE, false)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, FIRST_READ_BYTES, MAX_READ_BYTES))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tunnel != null) {
                            channel.pipeline().addLast(tunnel);
                        }
                        if (tls != null) {
                            channel.pipeline()
                                    .addLast(tls.newHandler(
                                            channel.alloc(), address.getHostString(), address.getPort()));
                        }
                        HttpDecoderConfig decoding = new HttpDecoderConfig().setMaxChunkSize(MAX_READ_BYTES);
                        channel.pipeline().addLast(new HttpClientCodec(decoding, false, false), connection);
                    }
                });
        if (tunnel != null) {
            bootstrap.resolver(NoopAddressResolverGroup.INSTANCE);
        }
        return bootstrap.connect(tunnel != null ? address : new InetSocketAddress(peer, address.getPort()));
    }
}
