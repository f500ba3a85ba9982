// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The head of a request, with the route that serves it.
 *
 * @param request without its body
 * @param bodyBytes the declared length of the body, or {@link #CHUNKED}
 * @param expectsContinue whether the client waits for permission to send the body
 * @param isKeptAlive whether the client wants to send more requests on the connection
 * @param acceptsChunks false for HTTP/1.0
 */
record IncomingRequest(
        WebRequest request,
        Route route,
        long bodyBytes,
        boolean expectsContinue,
        boolean isKeptAlive,
        boolean acceptsChunks) {
    /** If set on a channel, it replaces the client's address. */
    static final AttributeKey<InetAddress> CLIENT_HOST = AttributeKey.valueOf(IncomingRequest.class, "clientHost");

    static final long CHUNKED = -1;

    /** Stands in for a request that has not been parsed. */
    static final IncomingRequest NONE = standIn("GET", "/");

    /** Stands in for a request with a malformed URL, so that the error gets the format of the protocol that its path names. */
    static IncomingRequest unparsed(HttpRequest head) {
        return standIn(head.method().name(), new QueryStringDecoder(head.uri()).rawPath());
    }

    private static IncomingRequest standIn(String method, String path) {
        return new IncomingRequest(
                new WebRequest(method, path, Map.of(), Map.of(), Map.of(), new byte[0], RemoteClient.local()),
                Route.open("/*", ignored -> CompletableFuture.completedFuture(WebResponse.empty(400))),
                0,
                false,
                false,
                false);
    }

    /**
     * The only place that decodes the URL.
     *
     * @throws IllegalArgumentException if the URL is malformed
     */
    static IncomingRequest parse(ChannelHandlerContext ctx, HttpRequest head, WebRoutes routes) {
        QueryStringDecoder url = new QueryStringDecoder(head.uri());
        String method = head.method().name();
        RequestPath path = RequestPath.parse(url.rawPath());
        WebRoutes.Match match = routes.match(method, path);
        Map<String, String> parameters = new HashMap<>();
        url.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        Map<String, String> headers = new HashMap<>();
        head.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        return new IncomingRequest(
                new WebRequest(
                        method,
                        path.toString(),
                        url.rawPath(),
                        url.rawQuery(),
                        match.variables(),
                        parameters,
                        headers,
                        new byte[0],
                        client(ctx)),
                match.route(),
                HttpUtil.isTransferEncodingChunked(head) ? CHUNKED : HttpUtil.getContentLength(head, 0L),
                HttpUtil.is100ContinueExpected(head),
                HttpUtil.isKeepAlive(head),
                !head.protocolVersion().equals(HttpVersion.HTTP_1_0));
    }

    /** With another transfer coding, the end of the body is unknown. */
    static boolean hasKnownFraming(HttpRequest head) {
        return !head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING) || HttpUtil.isTransferEncodingChunked(head);
    }

    private static RemoteClient client(ChannelHandlerContext ctx) {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        return ctx.channel().remoteAddress() instanceof InetSocketAddress from && from.getAddress() != null
                ? new RemoteClient(
                        Objects.requireNonNullElse(
                                ctx.channel().attr(CLIENT_HOST).get(), from.getAddress()),
                        tls == null ? null : tls.engine().getSession(),
                        null)
                : RemoteClient.local();
    }

    /** The same head with the request that the gate has admitted. */
    IncomingRequest admittedAs(WebRequest admitted) {
        return new IncomingRequest(admitted, route, bodyBytes, expectsContinue, isKeptAlive, acceptsChunks);
    }

    int maxBodyBytes() {
        return route.options().maxBodyBytes();
    }

    boolean isAuthenticated() {
        return request.client().user() != null;
    }

    boolean isHeadOnly() {
        return request.method().equals("HEAD");
    }
}
