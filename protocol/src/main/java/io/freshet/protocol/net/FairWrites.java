// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shares an event loop fairly among connections: a large response is written in chunks, and the loop serves other connections between them.
 * Otherwise a consumer that is catching up would occupy the loop while its socket accepts megabytes, and delay all small responses. Queued
 * data counts as unsent; above a limit the channel is not writable. Messages are byte buffers. Confined to one event loop.
 */
final class FairWrites extends ChannelDuplexHandler {
    /** What the JDK puts into one record of TLS 1.3: 16 KiB less its padding and the type of the content. */
    static final int TLS_RECORD_BYTES = (16 << 10) - 17;

    /** What one connection sends before it is the others' turn: about 0.1 ms of a core, in whole records of TLS. */
    static final int TURN_BYTES = 8 * TLS_RECORD_BYTES;

    private static final int SMALL_BYTES = 16 << 10;
    private static final int WRITABILITY_INDEX = 1;

    private final int highWaterBytes;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private volatile long publishedWaitingBytes;
    private final AtomicLong flushedBytes = new AtomicLong();
    private volatile long lastFlushBytes;
    private long unflushedBytes;
    private int flushable;
    private boolean isTurnRunning;

    private record Waiting(ByteBuf bytes, ChannelPromise promise) {}

    FairWrites(int highWaterBytes) {
        this.highWaterBytes = highWaterBytes;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        unflushedBytes += bytes.readableBytes();
        boolean isAtOnce = waiting.isEmpty() && bytes.readableBytes() <= SMALL_BYTES;
        if (isAtOnce || !ctx.channel().isActive()) {
            ctx.write(bytes, promise);
            return;
        }
        waiting.add(new Waiting(bytes, promise));
        waitingBytes += bytes.readableBytes();
        updateWritability(ctx);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (unflushedBytes > 0) {
            flushedBytes.addAndGet(unflushedBytes);
            lastFlushBytes = unflushedBytes;
            unflushedBytes = 0;
        }
        flushable = waiting.size();
        if (flushable == 0) {
            ctx.flush();
        } else if (!isTurnRunning) {
            takeTurn(ctx);
        }
    }

    /** Hands one turn's bytes to the socket. The next turn is due when the socket has taken them. */
    private void takeTurn(ChannelHandlerContext ctx) {
        isTurnRunning = true;
        int left = TURN_BYTES;
        ChannelPromise last = ctx.newPromise();
        while (left > 0 && flushable > 0) {
            Waiting next = waiting.element();
            int size = next.bytes().readableBytes();
            if (size > left) {
                waitingBytes -= left;
                ctx.write(next.bytes().readRetainedSlice(left), last);
                break;
            }
            waiting.remove();
            flushable--;
            waitingBytes -= size;
            left -= size;
            boolean isLast = left == 0 || flushable == 0;
            last = isLast ? next.promise().unvoid() : last;
            ctx.write(next.bytes(), isLast ? last : next.promise());
        }
        last.addListener(sent -> turnEnded(ctx));
        updateWritability(ctx);
        ctx.flush();
    }

    private void turnEnded(ChannelHandlerContext ctx) {
        if (flushable == 0 || !ctx.channel().isActive()) {
            isTurnRunning = false;
        } else {
            ctx.executor().execute(() -> takeNextTurn(ctx));
        }
    }

    private void takeNextTurn(ChannelHandlerContext ctx) {
        isTurnRunning = false;
        if (flushable > 0) {
            takeTurn(ctx);
        }
    }

    /** The size of all responses so far, whether sent or not. Any thread. */
    long flushedBytes() {
        return flushedBytes.get();
    }

    /** The size of the latest responses, whose memory is freed only when they are sent completely. Any thread. */
    long lastFlushBytes() {
        return lastFlushBytes;
    }

    /** About how much the socket has not accepted yet. Any thread. */
    long unsentBytes(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent == null ? 0 : publishedWaitingBytes + unsent.totalPendingWriteBytes();
    }

    private void updateWritability(ChannelHandlerContext ctx) {
        publishedWaitingBytes = waitingBytes;
        ChannelOutboundBuffer unsent = ctx.channel().unsafe().outboundBuffer();
        boolean isWritable = waitingBytes <= highWaterBytes;
        if (unsent != null && unsent.getUserDefinedWritability(WRITABILITY_INDEX) != isWritable) {
            unsent.setUserDefinedWritability(WRITABILITY_INDEX, isWritable);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        ClosedChannelException reason = new ClosedChannelException();
        flushable = 0;
        for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
            next.bytes().release();
            next.promise().tryFailure(reason);
        }
        waitingBytes = 0;
        ctx.fireChannelInactive();
    }
}
