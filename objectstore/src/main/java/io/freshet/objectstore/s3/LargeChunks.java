// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;

/**
 * Lets a connection of the SDK receive response bodies in large chunks. By default, it reads at most 64 KiB from the socket and splits them
 * into chunks of 8 KiB, each of which passes through all of the SDK's handlers and subscribers. The SDK has no option for the chunk size, so
 * its HTTP codec is replaced before the channel connects.
 */
final class LargeChunks extends ChannelInboundHandlerAdapter {
    /** The SDK copies each chunk to the heap. This size fits in a CPU cache and is not a humongous object for G1. */
    static final int CHUNK_BYTES = 256 * 1024;

    private static final int MIN_READ_BYTES = 2 * 1024;
    private static final int FIRST_READ_BYTES = 16 * 1024;

    private LargeChunks() {}

    /** A channel for the SDK, which adds its handlers when the channel is registered. */
    static Channel newChannel() {
        Channel channel = new NioSocketChannel();
        channel.config()
                .setAllocator(PooledByteBufAllocator.DEFAULT)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, FIRST_READ_BYTES, CHUNK_BYTES));
        channel.pipeline().addLast(new LargeChunks());
        return channel;
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        ChannelHandlerContext codec = context.pipeline().context(HttpClientCodec.class);
        if (codec != null) {
            HttpDecoderConfig config = new HttpDecoderConfig().setMaxChunkSize(CHUNK_BYTES);
            context.pipeline().replace(codec.name(), codec.name(), new HttpClientCodec(config, false, false));
        }
        context.fireChannelRegistered();
        context.pipeline().remove(this);
    }
}
