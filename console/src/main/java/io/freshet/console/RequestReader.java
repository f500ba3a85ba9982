// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses the requests of one connection and matches each to its route, which limits the body. A rejected request is passed on like any
 * other, so that responses keep their order, and ends the connection. Confined to the console's event loop.
 */
final class RequestReader extends SimpleChannelInboundHandler<HttpObject> {
    /** Time for a request from the end of the one before, or of the connection's beginning. Who sends a byte now and then holds no connection. */
    static final int LONGEST_SECONDS = 120;

    private final WebRoutes routes;
    private final BodyBudget budget;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    /** The request whose body is being read. */
    private @Nullable Incoming head;

    private boolean isOver;
    private @Nullable Future<?> deadline;

    RequestReader(WebRoutes routes, BodyBudget budget) {
        this.routes = routes;
        this.budget = budget;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        expectRequest(ctx);
        ctx.fireChannelActive();
    }

    private void expectRequest(ChannelHandlerContext ctx) {
        cancelDeadline();
        deadline = ctx.executor().schedule(() -> ctx.close(), LONGEST_SECONDS, TimeUnit.SECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (isOver) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            reject(ctx, Incoming.unreadable(WebReply.text(400, "Malformed HTTP request")));
            return;
        }
        if (part instanceof HttpRequest request) {
            begin(ctx, request);
        }
        if (part instanceof HttpContent content && head != null) {
            add(ctx, head, content.content());
        }
        if (part instanceof LastHttpContent && head != null) {
            end(ctx, head);
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest request) {
        Incoming parsed;
        try {
            parsed = parse(ctx, request);
        } catch (IllegalArgumentException e) {
            reject(ctx, Incoming.unreadable(WebReply.text(400, "Malformed URL; check its percent-encoding")));
            return;
        }
        head = parsed;
        if (HttpUtil.getContentLength(request, 0L) > parsed.route().options().maxBodyBytes()) {
            reject(ctx, tooLarge(parsed));
        } else if (HttpUtil.is100ContinueExpected(request)) {
            ctx.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
        }
    }

    private void add(ChannelHandlerContext ctx, Incoming parsed, ByteBuf bytes) {
        int more = bytes.readableBytes();
        if (body.size() + more > parsed.route().options().maxBodyBytes()) {
            reject(ctx, tooLarge(parsed));
        } else if (!budget.take(more)) {
            WebReply busy = WebReply.text(503, "Too many large requests in flight; retry")
                    .with("Retry-After", "1");
            reject(ctx, Incoming.rejected(parsed.request(), busy));
        } else {
            byte[] copy = new byte[more];
            bytes.readBytes(copy);
            body.writeBytes(copy);
        }
    }

    private void end(ChannelHandlerContext ctx, Incoming parsed) {
        WebRequest request = parsed.request().withBody(body.toByteArray());
        head = null;
        body.reset();
        expectRequest(ctx);
        ctx.fireChannelRead(new Incoming(request, parsed.route(), parsed.isKeptAlive()));
    }

    private static Incoming tooLarge(Incoming parsed) {
        int limit = parsed.route().options().maxBodyBytes();
        return Incoming.rejected(
                parsed.request(), WebReply.text(413, "The request body exceeds the limit of " + limit + " bytes"));
    }

    private void reject(ChannelHandlerContext ctx, Incoming rejected) {
        isOver = true;
        head = null;
        dropBody();
        ctx.fireChannelRead(rejected);
    }

    private void dropBody() {
        budget.giveBack(body.size());
        body.reset();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelDeadline();
        dropBody();
        ctx.fireChannelInactive();
    }

    /** The only place that reads the URL. */
    private Incoming parse(ChannelHandlerContext ctx, HttpRequest request) {
        QueryStringDecoder url = new QueryStringDecoder(request.uri());
        String method = request.method().name();
        RequestPath path = RequestPath.parse(url.rawPath());
        WebRoutes.Match match = routes.match(method, path);
        Map<String, String> parameters = new HashMap<>();
        url.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        Map<String, String> headers = new HashMap<>();
        request.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        return new Incoming(
                new WebRequest(
                        method, path.toString(), match.variables(), parameters, headers, new byte[0], visitor(ctx)),
                match.route(),
                HttpUtil.isKeepAlive(request));
    }

    private static Visitor visitor(ChannelHandlerContext ctx) {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        return ctx.channel().remoteAddress() instanceof InetSocketAddress from && from.getAddress() != null
                ? new Visitor(
                        from.getAddress(), tls == null ? null : tls.engine().getSession(), null)
                : Visitor.local();
    }
}
