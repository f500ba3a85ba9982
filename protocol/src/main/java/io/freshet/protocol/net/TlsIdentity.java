// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ListenerSecurity;
import io.freshet.protocol.ListenerSecurity.Peer;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Waits behind the TLS handler of one connection for the end of its handshake: then it is known who the client is, or why there
 * is no connection. Confined to one event loop.
 */
final class TlsIdentity extends ChannelInboundHandlerAdapter {
    static final String TOO_LATE = "the client did not complete the handshake in time";

    private final ServerParts parts;
    private final ListenerSecurity security;
    private final Supplier<Peer> peer;
    private final RequestParser parser;

    TlsIdentity(ServerParts parts, ListenerSecurity security, Supplier<Peer> peer, RequestParser parser) {
        this.parts = parts;
        this.security = security;
        this.peer = peer;
        this.parser = parser;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                parser.identified(security.identify(peer.get()));
            } else {
                failed(handshake.cause());
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        boolean isTls = cause instanceof DecoderException && cause.getCause() instanceof SSLException;
        if (isTls) {
            ctx.close(); // the reason was reported when the handshake ended
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    private void failed(Throwable cause) {
        parts.metrics().error("tls");
        if (!isDisconnect(cause)) {
            Peer client = peer.get();
            parts.warn("TLS handshake with " + client.address() + " on listener " + client.listenerName() + " failed: "
                    + explain(cause));
        }
    }

    /** A client that leaves is no fault, whether the server notices it while reading or while writing. */
    static boolean isDisconnect(Throwable cause) {
        Throwable transport = cause.getCause();
        return cause instanceof ClosedChannelException
                || (transport instanceof IOException && !(transport instanceof SSLException));
    }

    private static String explain(Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            return "the client is not using TLS; it needs security.protocol=SSL or SASL_SSL";
        }
        if (cause instanceof SslHandshakeTimeoutException) {
            return TOO_LATE;
        }
        String message = String.valueOf(cause.getMessage());
        String alert = message.toLowerCase(Locale.ROOT); // BoringSSL writes capitals
        if (alert.contains("certificate_unknown") || alert.contains("unknown_ca") || alert.contains("bad_cert")) {
            return message + "; the client does not trust this server's certificate, or uses a host name that is not"
                    + " in the certificate";
        }
        if (message.contains("Empty client certificate chain")) {
            return "the client presented no certificate, but ssl.client.auth requires one";
        }
        return message;
    }
}
