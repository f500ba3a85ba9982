// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Netty's request decoder with flow control. While it is paused, it neither reads the socket nor decodes what it has buffered, so pipelined
 * requests cost at most one read buffer. Confined to the listener's event loop.
 */
final class RequestDecoder extends HttpRequestDecoder {
    static final int MAX_LINE_BYTES = 4096;
    static final int MAX_HEADER_BYTES = 16 << 10;
    static final int MAX_HEADERS = 200;

    private @Nullable ChannelHandlerContext context;
    private boolean isPaused;
    private boolean isDiscarding;
    private boolean isDecoding;
    private boolean isInRequest;
    private int headerCount;

    RequestDecoder() {
        super(new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    void pause() {
        isPaused = true;
        if (context != null) {
            context.channel().config().setAutoRead(false);
        }
    }

    /** May pass buffered requests on before it returns. */
    void resume() {
        isPaused = false;
        ChannelHandlerContext ctx = context;
        if (ctx == null || !ctx.channel().isActive()) {
            return;
        }
        if (!isDecoding) {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        }
        ctx.channel().config().setAutoRead(!isPaused);
    }

    /** Whether a part of a request has arrived, but not its end. */
    boolean isInRequest() {
        return isInRequest;
    }

    /** Reads and drops all further input. */
    void discardInput() {
        isDiscarding = true;
        resume();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        isDecoding = true;
        try {
            super.channelRead(ctx, message);
        } catch (Exception e) {
            ctx.fireExceptionCaught(e);
        } finally {
            isDecoding = false;
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf buffer, List<Object> out) throws Exception {
        if (isDiscarding) {
            buffer.skipBytes(buffer.readableBytes());
        } else if (!isPaused) {
            isInRequest |= buffer.isReadable();
            super.decode(ctx, buffer, out);
            if (!out.isEmpty() && out.get(out.size() - 1) instanceof LastHttpContent) {
                isInRequest = false;
            }
        }
    }

    /** The superclass would request more input whenever a read produced no message. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        discardSomeReadBytes();
        ctx.fireChannelReadComplete();
    }

    @Override
    protected HttpMessage createMessage(String[] initialLine) throws Exception {
        headerCount = 0;
        return super.createMessage(initialLine);
    }

    /** A header takes far more memory than its bytes. Trailers count too. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++headerCount > MAX_HEADERS) {
            throw new TooLongHttpHeaderException("More than " + MAX_HEADERS + " headers");
        }
        return super.splitHeaderName(line, start, length);
    }
}
