// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the event loop sleep until much of a large request is in the socket. Clients write TLS record by record, and to wake up for each one
 * costs more than to decrypt it. Only for Linux's own sockets. Confined to one event loop.
 */
final class ReadThreshold extends ChannelInboundHandlerAdapter {
    /** SO_RCVLOWAT: the socket is called readable when it has so many bytes. */
    static final ChannelOption<Integer> LOW_WATER_MARK = new IntegerUnixChannelOption("SO_RCVLOWAT", 1, 18);

    /** After this time all that has come is read, so that a slow client is not taken for one that has stalled. */
    static final long MAX_WAIT_MS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(ReadThreshold.class);
    private static final int ANY = 1;
    private static final int MAX_RECORD_BYTES = 16 << 10;
    private static final int MIN_BYTES = 2 * MAX_RECORD_BYTES;

    /** Stays in the processor's cache while it is decrypted. */
    private static final int MAX_BYTES = 256 << 10;

    private final IntSupplier missingBytes;
    private int thresholdBytes = ANY;
    private boolean hasTimer;

    /** @param missingBytes of the request that is being received; 0 between requests */
    ReadThreshold(IntSupplier missingBytes) {
        this.missingBytes = missingBytes;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // The TLS handler may hold nearly a whole record that it cannot decrypt yet.
        int certainBytes = missingBytes.getAsInt() - MAX_RECORD_BYTES;
        set(ctx.channel(), certainBytes < MIN_BYTES ? ANY : Math.min(certainBytes, MAX_BYTES));
        if (thresholdBytes != ANY && !hasTimer) {
            hasTimer = true;
            ctx.executor().schedule(() -> endWait(ctx.channel()), MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        }
        ctx.fireChannelReadComplete();
    }

    private void endWait(Channel channel) {
        if (!channel.eventLoop().inEventLoop()) { // the connection has moved
            channel.eventLoop().execute(() -> endWait(channel));
            return;
        }
        hasTimer = false;
        set(channel, ANY);
    }

    private void set(Channel channel, int bytes) {
        if (bytes != thresholdBytes && channel.isActive()) {
            try {
                channel.config().setOption(LOW_WATER_MARK, bytes);
                thresholdBytes = bytes;
            } catch (ChannelException e) {
                LOG.debug("Failed to set the receive low-water mark on {}; reading bytes as they arrive", channel, e);
            }
        }
    }
}
