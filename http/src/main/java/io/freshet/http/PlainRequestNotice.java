// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/**
 * Tells who sends plain HTTP to a listener with TLS what to do, where TLS itself would only break off. Stands before TLS; confined to the
 * console's event loop.
 */
final class PlainRequestNotice extends ChannelInboundHandlerAdapter {
    private static final String TEXT = "This port requires TLS; use https:// in the URL\n";
    private static final byte[] ANSWER = ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n"
                    + "Connection: close\r\nContent-Length: " + TEXT.length() + "\r\n\r\n" + TEXT)
            .getBytes(StandardCharsets.US_ASCII);

    private boolean isTold;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isTold) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof ByteBuf bytes && beginsWithMethod(bytes)) {
            isTold = true;
            bytes.release();
            ctx.writeAndFlush(Unpooled.wrappedBuffer(ANSWER)).addListener(ChannelFutureListener.CLOSE);
        } else {
            ctx.pipeline().remove(this); // later bytes are TLS, and may begin with any letter
            ctx.fireChannelRead(message);
        }
    }

    /** TLS begins with a byte that is no letter. */
    private static boolean beginsWithMethod(ByteBuf bytes) {
        byte first = bytes.isReadable() ? bytes.getByte(bytes.readerIndex()) : 0;
        return first >= 'A' && first <= 'Z';
    }
}
