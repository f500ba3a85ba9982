// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.util.Objects.requireNonNull;

import io.freshet.protocol.ListenerSecurity;
import io.freshet.protocol.NativeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a client's hello and its turn, and then gives its place to the handler that speaks TLS with it. BoringSSL lacks cipher suites of TLS 1.2
 * that the JDK has, so it serves only clients of TLS 1.3. Confined to one event loop.
 */
final class TlsChoice extends ByteToMessageDecoder {
    /** Far more than a client sends before it receives a response. */
    private static final int MAX_WAITING_BYTES = 128 << 10;

    private final ServerParts parts;
    private final HandshakeQueue queue;
    private final ListenerSecurity security;
    private final InetSocketAddress client;
    private final long beganNanos;
    private @Nullable Future<?> timeout;
    private @Nullable Runnable begin;

    TlsChoice(ServerParts parts, HandshakeQueue queue, ListenerSecurity security, InetSocketAddress client) {
        this.parts = parts;
        this.queue = queue;
        this.security = security;
        this.client = client;
        this.beganNanos = parts.clock().nanoTime();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timeout = ctx.executor()
                .schedule(() -> fail(ctx, new SSLException(TlsIdentity.TOO_LATE)), leftMs(), TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        requireNonNull(timeout).cancel(false);
        if (begin != null) {
            queue.remove(begin);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> decoded) {
        if (ClientHello.isIncomplete(received) || !ctx.channel().isActive()) {
            return;
        }
        if (begin == null) {
            boolean offersTls13 = ClientHello.offersTls13(received);
            begin = () -> handOver(ctx, offersTls13);
            queue.add(begin);
        } else if (received.readableBytes() > MAX_WAITING_BYTES) {
            fail(
                    ctx,
                    new SSLException("the client sent too much data before receiving the response to its ClientHello"));
        }
    }

    private void handOver(ChannelHandlerContext ctx, boolean offersTls13) {
        NativeTls fast = security.nativeTls();
        SslHandler handler = fast != null && offersTls13
                ? fast.newHandler(ctx.alloc(), parts.handshakes())
                : new SslHandler(
                        requireNonNull(security.newTlsEngine(client.getAddress(), client.getPort())),
                        parts.handshakes());
        // Larger chunks would leave a remainder, which Netty copies together with the next chunk.
        handler.setWrapDataSize(FairWrites.TLS_RECORD_BYTES);
        handler.setHandshakeTimeoutMillis(leftMs());
        ctx.pipeline().replace(this, null, handler);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        // A connection that sent nothing is a probe of the port, not a failed handshake.
        if (requireNonNull(timeout).cancel(false) && actualReadableBytes() > 0) {
            fail(ctx, new ClosedChannelException());
        }
        super.channelInactive(ctx);
    }

    private static void fail(ChannelHandlerContext ctx, Throwable cause) {
        ctx.fireUserEventTriggered(new SslHandshakeCompletionEvent(cause));
        ctx.close();
    }

    private long leftMs() {
        long usedMs = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - beganNanos);
        return Math.max(1, parts.config().limits().handshakeTimeoutMs() - usedMs);
    }
}
