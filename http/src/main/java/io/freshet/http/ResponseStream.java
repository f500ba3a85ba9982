// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link StreamedBody}. A chunk is produced on another thread, and only after the socket has taken the previous one. Only the time
 * spent waiting for the client counts toward the timeouts. Confined to the listener's event loop, except for {@link #produce}.
 */
final class ResponseStream {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseStream.class);

    private final ChannelHandlerContext context;
    private final BodyChunks chunks;
    private final Executor producer;
    private final ChannelPromise sent;
    private boolean isWriting;
    private long sentBytes;
    private int waitedSeconds;

    ResponseStream(ChannelHandlerContext context, BodyChunks ownedChunks, Executor producer) {
        this.context = context;
        this.chunks = ownedChunks;
        this.producer = producer;
        this.sent = context.newPromise();
    }

    /**
     * Sends the body after its head. The result completes when the body is no longer in use.
     *
     * @param onSlow runs if the client keeps the response waiting
     * @param abort closes the connection
     */
    ChannelPromise start(Runnable onSlow, Runnable abort) {
        var timer = context.executor().scheduleWithFixedDelay(() -> check(onSlow, abort), 1, 1, TimeUnit.SECONDS);
        sent.addListener(done -> {
            timer.cancel(false);
            chunks.close();
        });
        requestChunk();
        return sent;
    }

    private void check(Runnable onSlow, Runnable abort) {
        if (!isWriting) {
            return;
        }
        waitedSeconds++;
        if (waitedSeconds >= HttpConnection.responseTimeoutSeconds(sentBytes)) {
            abort.run();
        } else if (waitedSeconds == HttpConnection.SLOW_SECONDS) {
            onSlow.run();
        }
    }

    private void requestChunk() {
        try {
            producer.execute(this::produce);
        } catch (RejectedExecutionException e) {
            sent.setFailure(e);
        }
    }

    private void produce() {
        Runnable outcome;
        try {
            byte[] chunk = chunks.next();
            boolean isLast = !chunks.hasNext();
            outcome = () -> write(chunk, isLast);
        } catch (IOException | RuntimeException e) {
            LOG.error("Failed to produce the body of an HTTP response", e);
            outcome = () -> sent.setFailure(e);
        }
        try {
            context.executor().execute(outcome);
        } catch (RejectedExecutionException e) {
            chunks.close(); // the listener has stopped
        }
    }

    private void write(byte[] chunk, boolean isLast) {
        ByteBuf bytes = Unpooled.wrappedBuffer(chunk);
        isWriting = true;
        context.writeAndFlush(isLast ? new DefaultLastHttpContent(bytes) : new DefaultHttpContent(bytes))
                .addListener(written -> {
                    isWriting = false;
                    sentBytes += chunk.length;
                    if (!written.isSuccess()) {
                        sent.setFailure(written.cause());
                    } else if (isLast) {
                        sent.setSuccess();
                    } else {
                        requestChunk();
                    }
                });
    }
}
