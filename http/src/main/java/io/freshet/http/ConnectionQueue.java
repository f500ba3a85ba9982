// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.EventExecutor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds accepted connections until they have sent something and {@link Connections} has room for them. Until then a connection costs a file
 * descriptor and its first read, so thousands can wait. At the limit of open connections, further ones wait in the kernel's accept backlog.
 * Confined to the listener's event loop, unless a method states otherwise.
 */
final class ConnectionQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionQueue.class);

    /** After this time a connection is activated even if its request will be rejected. */
    static final int MAX_WAIT_SECONDS = 10;

    /** A connection that has sent nothing for this long is closed if the listener is full. */
    static final int SILENT_MS = 5_000;

    private final int maxOpenCount;
    private final Connections connections;
    private final WebRoutes routes;
    private final HttpProtocol protocol;
    private final EventExecutor eventLoop;
    private final Deque<Arrival> waiting = new ArrayDeque<>();
    /** TLS hides the request, so these are recognized by their addresses. Their handshakes go first. */
    private final Deque<Arrival> likelyProbes = new ArrayDeque<>();
    /** Connections that have sent nothing for a while, oldest first. */
    private final Set<Arrival> silent = new LinkedHashSet<>();

    private final Set<Channel> pausedListeners = new HashSet<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private boolean isNewestNext;

    ConnectionQueue(
            int maxOpenCount,
            Connections connections,
            WebRoutes routes,
            HttpProtocol protocol,
            EventExecutor eventLoop) {
        this.maxOpenCount = maxOpenCount;
        this.connections = connections;
        this.routes = routes;
        this.protocol = protocol;
        this.eventLoop = eventLoop;
        connections.onRoom(this::wake);
    }

    /** Takes a connection that has just been accepted. */
    void add(Channel channel) {
        openCount.incrementAndGet();
        Arrival arrival = new Arrival(channel);
        channel.pipeline().addLast(arrival.reader);
        channel.closeFuture().addListener(closed -> {
            arrival.leave();
            if (arrival.firstBytes != null && (likelyProbes.remove(arrival) || waiting.remove(arrival))) {
                waitingCount.decrementAndGet();
            }
            openCount.decrementAndGet();
            wake();
        });
        if (isFull() && channel.parent() != null) {
            channel.parent().config().setAutoRead(false);
            pausedListeners.add(channel.parent());
        }
        wake();
    }

    /** Thread-safe. */
    int openCount() {
        return openCount.get();
    }

    /** Thread-safe. */
    int waitingCount() {
        return waitingCount.get();
    }

    /** Activates the connections for which there is room, in a task of its own. Thread-safe. */
    private void wake() {
        if (isScheduled.compareAndSet(false, true)) {
            try {
                eventLoop.execute(this::advance);
            } catch (RejectedExecutionException e) {
                LOG.debug("The HTTP listener has stopped", e);
            }
        }
    }

    private boolean isFull() {
        return openCount.get() >= maxOpenCount;
    }

    private void advance() {
        isScheduled.set(false);
        while (isFull() && !silent.isEmpty()) {
            Arrival oldest = silent.iterator().next();
            oldest.leave();
            oldest.channel.close();
        }
        while (!likelyProbes.isEmpty()
                && !protocol.isBacklogged()
                && (connections.hasRoomForProbe() || connections.makeRoom())) {
            waitingCount.decrementAndGet();
            likelyProbes.removeFirst().activate();
        }
        while (likelyProbes.isEmpty() && !waiting.isEmpty() && canActivate() && connections.makeRoom()) {
            // Both ends take turns, so that a probe that was not recognized does not wait for the whole burst before
            // it.
            Arrival next = isNewestNext ? waiting.removeLast() : waiting.removeFirst();
            isNewestNext = !isNewestNext;
            waitingCount.decrementAndGet();
            next.activate();
        }
        if (!isFull()) {
            pausedListeners.forEach(listener -> listener.config().setAutoRead(true));
            pausedListeners.clear();
        }
    }

    /** Requests wait for their turn only while probes can pass them. Otherwise they are read, and rejected if there is no room. */
    private boolean canActivate() {
        return !protocol.isBacklogged()
                && (protocol.isEncrypted()
                        || isFull()
                        || waiting.getFirst().isOverdue
                        || connections.hasRoomForRequest());
    }

    /** Whether {@code bytes} are a complete request for a route that is served during overload. */
    private boolean isProbe(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        String[] line = text.split(" ", 3);
        if (protocol.isEncrypted() || line.length < 3 || !text.endsWith("\r\n\r\n")) {
            return false;
        }
        try {
            RequestPath path = RequestPath.parse(line[1].split("\\?", 2)[0]);
            return routes.match(line[0], path).route().options().isProbe();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** A connection that is not active yet. */
    private final class Arrival {
        private final Channel channel;
        private final ChannelHandler reader = new Reader();
        private Future<?> timer;
        private byte @Nullable [] firstBytes;
        private boolean isOverdue;

        Arrival(Channel channel) {
            this.channel = channel;
            this.timer = after(Math.min(SILENT_MS, protocol.silenceTimeoutMs()), this::onSilence);
        }

        private Future<?> after(long delayMs, Runnable action) {
            return channel.eventLoop().schedule(action, delayMs, TimeUnit.MILLISECONDS);
        }

        private void onSilence() {
            silent.add(this);
            timer = after(Math.max(0, protocol.silenceTimeoutMs() - SILENT_MS), channel::close);
            wake();
        }

        private void onFirstBytes(byte[] bytes) {
            leave();
            firstBytes = bytes;
            if (isProbe(bytes) && connections.hasRoomForProbe()) {
                activate();
                return;
            }
            channel.config().setAutoRead(false);
            timer = after(TimeUnit.SECONDS.toMillis(MAX_WAIT_SECONDS), () -> {
                isOverdue = true;
                wake();
            });
            boolean isLikelyProbe = protocol.isEncrypted()
                    && connections.isFromProber(channel)
                    && likelyProbes.size() < Connections.RESERVED_FOR_PROBES;
            (isLikelyProbe ? likelyProbes : waiting).add(this);
            waitingCount.incrementAndGet();
            wake();
        }

        private void activate() {
            leave();
            ByteBuf bytes = Unpooled.wrappedBuffer(Objects.requireNonNull(firstBytes));
            firstBytes = null;
            try {
                protocol.activate(channel, ConnectionQueue.this::wake);
            } catch (RuntimeException e) {
                LOG.warn("Failed to set up an HTTP connection", e);
                channel.close();
                return;
            }
            channel.pipeline().remove(reader);
            channel.config().setAutoRead(true);
            channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
        }

        private void leave() {
            timer.cancel(false);
            silent.remove(this);
        }

        private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
            @Override
            protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
                onFirstBytes(ByteBufUtil.getBytes(bytes));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                LOG.debug("HTTP connection failed", cause);
                ctx.close();
            }
        }
    }
}
