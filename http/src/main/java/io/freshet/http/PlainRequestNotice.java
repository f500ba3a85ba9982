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
 * Returns instructions to a client that sends plain HTTP to a TLS listener, where TLS would only close the connection. Precedes the TLS
 * handler; confined to the console's event loop.
 */
final class PlainRequestNotice extends ChannelInboundHandlerAdapter {
    private static final String TEXT = "This port requires TLS; use https:// in the URL\n";
    private static final byte[] RESPONSE = ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n"
                    + "Connection: close\r\nContent-Length: " + TEXT.length() + "\r\n\r\n" + TEXT)
            .getBytes(StandardCharsets.US_ASCII);

    private boolean isNotified;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isNotified) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof ByteBuf bytes && beginsWithMethod(bytes)) {
            isNotified = true;
            bytes.release();
            ctx.writeAndFlush(Unpooled.wrappedBuffer(RESPONSE)).addListener(ChannelFutureListener.CLOSE);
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
