// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.TaskBatch;
import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.ResponseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client connection. It reads frames, dispatches requests and writes responses in request order. All state is confined to the channel's
 * event loop; {@link #respond} and {@link #end} may be called from any thread. Reading pauses while too many requests are in flight, too
 * many bytes are unsent, a fetch response has not been sent (so a client that stops reading retains at most one fetch's records), or the
 * request memory is exhausted.
 */
final class KafkaConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    private final ServerParts parts;
    private final Channel channel;
    private final FrameReader reader;
    private final RequestParser parser;
    private final RequestAdmission admission;
    private final String id;
    private final @Nullable SaslAuthenticator authenticator;
    private final RequestOrder order;
    private final WaitTotals waits = new WaitTotals();
    private int unsentResponses;
    private int unsentFetches;
    private int pauses;
    private boolean reading;
    private boolean flushQueued;
    private boolean draining;
    private boolean closed;
    private volatile boolean isBulk;
    private @Nullable Probation probation;
    private boolean hasInputEnded;
    private long lastActivityNanos;
    private @Nullable Future<?> idleCheck;
    private @Nullable Future<?> authenticationCheck;
    private int unsentWithHeap;
    private volatile OptionalLong heapBlockedSinceNanos = OptionalLong.empty();

    /** @param authenticator how the client logs in; null if it need not */
    KafkaConnection(
            ServerParts parts,
            Channel channel,
            FrameReader reader,
            RequestParser parser,
            String id,
            @Nullable SaslAuthenticator authenticator) {
        this.parts = parts;
        this.channel = channel;
        this.reader = reader;
        this.parser = parser;
        this.admission = new RequestAdmission(parts, parser, this);
        this.order = new RequestOrder(parts.config().limits().maxRequestsInFlight(), parts.pipelines());
        this.id = id;
        this.authenticator = authenticator;
        this.lastActivityNanos = parts.clock().nanoTime();
    }

    /** Who is at the other end, as far as that is known. Any thread. */
    ConnectedClient client() {
        return parser.client(waits.lastWindow(parts.clock().wallMs()));
    }

    /** Any thread. */
    boolean isBulk() {
        return isBulk;
    }

    /** Closes the connection unless it becomes a bulk connection soon. Called before it is active. */
    void putOn(Probation terms) {
        probation = terms;
        Future<?> timeout = executeLater(Probation.TIMEOUT_MS, () -> {
            if (!closed && !isBulk) {
                reject(terms.error(), terms.reason());
            }
        });
        whenClosed(() -> timeout.cancel(false));
    }

    /** For metrics: other threads may see a stale value. */
    boolean hasQueuedRequest() {
        return order.hasNext();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        scheduleIdleCheck(parts.config().limits().idleMs());
        if (authenticator != null) {
            authenticationCheck = executeLater(parts.config().limits().handshakeTimeoutMs(), () -> {
                if (!closed && !authenticator.isDone()) {
                    reject("login", "the client did not authenticate in time");
                }
            });
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        lastActivityNanos = parts.clock().nanoTime();
        if (closed) {
            ((ByteBuf) message).release();
            return;
        }
        reader.offer((ByteBuf) message);
        TaskBatch.collect(this::readRequests);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        flushNow();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        readRequests();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            readRequests();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closed = true;
        if (idleCheck != null) {
            idleCheck.cancel(false);
        }
        reader.close();
        admission.close();
        order.close(parts.abandoned());
        if (authenticationCheck != null) {
            authenticationCheck.cancel(false);
        }
        if (authenticator != null) {
            authenticator.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("Connection {} failed", id, cause);
            parts.metrics().error("broken");
            close();
        } else {
            reject("internal", cause.toString());
        }
    }

    /** Runs {@code action} on the event loop when the connection has ended; at once if it has. Any thread. */
    void whenClosed(Runnable action) {
        channel.closeFuture().addListener(closed -> action.run());
    }

    /** Any thread. */
    boolean isOpen() {
        return channel.isOpen();
    }

    /** Continues after memory was granted. Any thread. */
    void memoryGranted() {
        execute(this::readRequests);
    }

    /** Closes the connection if the frame of {@code grant} is still incomplete and short of {@code enoughBytes}. Any thread. */
    void evict(RequestMemory.Grant grant, int enoughBytes) {
        execute(() -> {
            int received = reader.receivedBytes(grant);
            if (!closed && received >= 0 && received < enoughBytes) {
                reject(
                        "stalled",
                        "the client sent " + received + " of " + grant.bytes()
                                + " bytes of a request and is sending too slowly while other requests are waiting for memory");
            }
        });
    }

    /** Event loop only. */
    void becomeBulk(int maxFrameBytes) {
        if (!isBulk) {
            isBulk = true;
            reader.becomeBulk(parts.bulkMemory(), maxFrameBytes);
            if (probation != null) {
                probation.end();
                probation = null;
            }
            channel.deregister().addListener(done -> {
                if (channel.isOpen()) {
                    parts.bulkLoops().register(channel);
                }
            });
        }
    }

    ResponseMemory.Account openAccount() {
        return parts.responses().open();
    }

    /** Closes the connection, which frees its unsent responses. Any thread. */
    void evictResponses(String reason) {
        execute(() -> {
            if (!closed) {
                reject("stalled", reason);
            }
        });
    }

    /** Stops reading, and closes after responding to all in-flight requests. May be called from any thread. */
    void drain() {
        execute(() -> {
            draining = true;
            readRequests();
            closeIfDrained();
        });
    }

    /** Begins no request for {@code ms}; of several pauses the one that ends last counts. Any thread. */
    void pause(long ms) {
        execute(() -> {
            pauses++;
            channel.eventLoop()
                    .schedule(
                            () -> {
                                pauses--;
                                readRequests();
                            },
                            ms,
                            TimeUnit.MILLISECONDS);
        });
    }

    /** Sends {@code response}, or nothing if it is null, when its turn has come. Any thread. */
    void respond(PendingRequest request, @Nullable AbstractResponse response) {
        if (!execute(() -> responded(request, response))) {
            drop(request, response);
        }
    }

    /**
     * Delays requests that read records until those appended by {@code request} are readable. On failure it closes the connection, the only
     * way to notify a client that expects no response. May be called from any thread.
     */
    void settle(PendingRequest request, CompletableFuture<?> effect) {
        execute(() -> order.unsettled());
        effect.whenComplete((done, failure) -> {
            if (failure != null) {
                disconnect("a " + request.header().apiKey() + " request that expects no response failed: " + failure);
            }
            execute(() -> {
                order.settled();
                readRequests();
            });
        });
    }

    /** Closes the connection at once. Any thread. */
    void end(PendingRequest request, String reason) {
        request.releaseFrame();
        disconnect(reason);
    }

    private void disconnect(String reason) {
        execute(() -> {
            if (!closed) {
                reject("disconnected", reason);
            }
        });
    }

    /** Runs {@code task} on the event loop after a while, whatever has become of the connection. Event loop only. */
    Future<?> executeLater(long delayMs, Runnable task) {
        return channel.eventLoop().schedule((Runnable) () -> execute(task), delayMs, TimeUnit.MILLISECONDS);
    }

    /** Runs {@code task} on the event loop; false if that has ended. Any thread. */
    boolean execute(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
            return true;
        }
        try {
            channel.eventLoop().execute(() -> execute(task)); // the connection may have moved by then
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs {@code task} on the event loop, as part of the calling thread's {@link TaskBatch}. Any thread. */
    void executeBatched(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            TaskBatch.execute(channel.eventLoop(), task);
        }
    }

    private void readRequests() {
        if (reading || closed) {
            return;
        }
        reading = true;
        try {
            admitNext();
            while (mayRead()) {
                Frame frame = reader.poll();
                if (frame == null) {
                    break;
                }
                parts.metrics().received(frame.bytes().capacity());
                admission.offer(frame);
                admitNext();
            }
        } catch (RuntimeException e) {
            reject("malformed", reasonOf(e));
        } catch (Error e) {
            // Such as no memory left: a connection that stayed would keep its part of the request memory and not read
            // on.
            reject("internal", e.toString());
        } finally {
            reading = false;
        }
        watchHeap();
        if (hasInputEnded) {
            if (mayRead() && !reader.isWaitingForMemory()) {
                close(); // every complete request has started
            }
        } else if (!closed) {
            // Where requests have to wait reading goes on until something comes, so that a client that leaves is seen.
            boolean isListening = (unsentFetches > 0 || order.hasNext() || admission.isBusy()) && !reader.hasInput();
            channel.config().setAutoRead((mayRead() && !reader.isWaitingForMemory()) || isListening);
        }
    }

    private boolean mayBegin() {
        return !closed && !draining && pauses == 0 && channel.isWritable() && unsentFetches == 0;
    }

    private boolean mayRead() {
        return mayBegin()
                && (authenticator == null || !authenticator.isBusy())
                && !admission.isBusy()
                && !order.hasNext()
                && order.hasRoom();
    }

    private void admitNext() {
        PendingRequest request = admission.poll();
        Probation terms = probation;
        if (request != null && terms != null && !terms.allows(request.header().apiKey())) {
            request.releaseFrame();
            reject(terms.error(), terms.reason());
        } else if (request != null) {
            order.add(request);
            if (request.body() instanceof ProduceRequest produce && produce.acks() == 0) {
                // Such a producer may disconnect while its last requests are still waiting.
                channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            }
        }
        beginNext();
    }

    private void beginNext() {
        PendingRequest request = mayBegin() ? order.begin() : null;
        if (request == null) {
            return;
        }
        unsentFetches += request.isFetch() ? 1 : 0;
        request.beganNanos = parts.clock().nanoTime();
        try {
            if (request.body() instanceof ApiVersionsRequest versions && versions.hasUnsupportedRequestVersion()) {
                request.respond(versions.getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception()));
            } else if (authenticator == null || !authenticator.takes(request, this)) {
                request.writeKind = waits.began(request.body());
                dispatch(request);
            }
            request.handledNanos = parts.clock().nanoTime();
        } catch (RuntimeException | Error e) {
            fail(request, e);
        }
    }

    /** Concurrent requests stay on the event loop, because their handlers must be called in order. */
    private void dispatch(PendingRequest request) {
        if (request.isLarge() && !RequestOrder.isConcurrent(request)) {
            parts.heap().workers().execute(() -> handle(request));
        } else {
            handle(request);
        }
    }

    private void handle(PendingRequest request) {
        try {
            parts.handler().handle(request);
        } catch (RuntimeException | Error e) {
            fail(request, e);
        }
        ApiKeys api = request.header().apiKey();
        if (api == ApiKeys.JOIN_GROUP || api == ApiKeys.SYNC_GROUP) {
            // These wait for the requests of other members, which may need the heap.
            request.releaseHeap();
        }
    }

    /** Also for an Error: a request without a response would hold its frame forever. */
    private void fail(PendingRequest request, Throwable error) {
        LOG.error("Error while handling request {} from {}", request.header(), id, error);
        parts.metrics().error("handler");
        request.fail(error);
    }

    private static void drop(PendingRequest request, @Nullable AbstractResponse response) {
        request.releaseFrame();
        if (response != null) {
            ResponseRecords.release(response);
        }
    }

    private void responded(PendingRequest request, @Nullable AbstractResponse response) {
        if (closed) {
            drop(request, response);
            return;
        }
        boolean isListing = Listings.includes(request.header().apiKey());
        if (response != null && isListing && request.responseMemory().isScarce()) {
            int sizeBytes = Listings.sizeBytes(request, response);
            if (!request.responseMemory().admitsListing(sizeBytes)) {
                repeatWhenMemoryIsFree(request, sizeBytes);
                return;
            }
        }
        request.response = response;
        request.respondedNanos = parts.clock().nanoTime();
        try {
            if (response != null) {
                parts.metrics().countErrors(response);
            }
            request.outgoing = response == null
                    ? List.of()
                    : ResponseBytes.of(
                            request.context().buildResponseSend(response), channel.alloc(), request.responseMemory());
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("Failed to write the response to {} from {}", request.header(), id, e);
            request.releaseRecords();
            reject("internal", "a response could not be written: " + e);
            return;
        } finally {
            request.releaseFrame();
        }
        if (isListing) {
            request.forgetResponse();
        }
        writeInOrder();
        readRequests();
    }

    /** Closing the connection instead would fail the client's other requests, and some clients do not retry. */
    private void repeatWhenMemoryIsFree(PendingRequest request, int sizeBytes) {
        executeLater(Listings.WAIT_MS, () -> {
            if (closed) {
                drop(request, null);
            } else if (!request.responseMemory().admitsListing(sizeBytes)) {
                repeatWhenMemoryIsFree(request, sizeBytes);
            } else {
                request.reopen();
                dispatch(request);
            }
        });
    }

    private void writeInOrder() {
        boolean wrote = false;
        for (PendingRequest head = order.pollCompleted(); head != null; head = order.pollCompleted()) {
            write(head);
            wrote = true;
        }
        if (wrote && !flushQueued) {
            flushQueued = true;
            channel.eventLoop().execute(() -> execute(this::flushNow));
        }
        closeIfDrained();
    }

    private void write(PendingRequest request) {
        List<ByteBuf> buffers = request.takeOutgoing();
        long writtenNanos = parts.clock().nanoTime();
        if (request.writeKind != null) {
            waits.add(
                    request.writeKind,
                    writtenNanos - request.beganNanos,
                    order.pendingCount() + 1,
                    parts.clock().wallMs());
        }
        if (buffers.isEmpty()) {
            unsentFetches -= request.isFetch() ? 1 : 0;
            recordDone(request, writtenNanos);
            return;
        }
        long bytes = 0;
        for (ByteBuf buffer : buffers) {
            bytes += buffer.readableBytes();
        }
        int last = buffers.size() - 1;
        for (int i = 0; i < last; i++) {
            channel.write(buffers.get(i), channel.voidPromise());
        }
        ChannelPromise done = channel.newPromise();
        long sentBytes = bytes;
        unsentResponses++;
        done.addListener(future -> {
            unsentResponses--;
            unsentFetches -= request.isFetch() ? 1 : 0;
            request.releaseRecords();
            if (future.isSuccess()) {
                lastActivityNanos = parts.clock().nanoTime();
                parts.metrics().sent(sentBytes);
                recordDone(request, writtenNanos);
            }
            if (request.isFetch()) {
                readRequests();
            }
            closeIfDrained();
        });
        channel.write(buffers.get(last), done);
        if (request.holdsHeap()) {
            unsentWithHeap++;
            done.addListener(future -> {
                unsentWithHeap--;
                heapBlockedSinceNanos = OptionalLong.empty();
                watchHeap();
            });
            watchHeap();
        }
    }

    /** A request that cannot begin because earlier responses are unread holds its heap too. */
    private void watchHeap() {
        boolean isBlocked =
                unsentWithHeap > 0 || (!channel.isWritable() && (admission.isBusy() || order.nextHoldsHeap()));
        if (isBlocked != heapBlockedSinceNanos.isPresent()) {
            heapBlockedSinceNanos = isBlocked ? OptionalLong.of(parts.clock().nanoTime()) : OptionalLong.empty();
        }
    }

    /** Since when an unread response has kept a request's heap from being freed. Any thread. */
    OptionalLong heapBlockedSinceNanos() {
        return heapBlockedSinceNanos;
    }

    private void recordDone(PendingRequest request, long writtenNanos) {
        long doneNanos = parts.clock().nanoTime();
        // A response may be ready before its handler has returned.
        long handledNanos = request.handledNanos == 0
                ? request.respondedNanos
                : Math.min(request.handledNanos, request.respondedNanos);
        parts.metrics()
                .responded(
                        request.header(),
                        doneNanos - request.receivedNanos(),
                        request.beganNanos - request.receivedNanos(),
                        handledNanos - request.beganNanos,
                        request.respondedNanos - handledNanos,
                        writtenNanos - request.respondedNanos,
                        doneNanos - writtenNanos);
    }

    private void flushNow() {
        flushQueued = false;
        if (!closed) {
            channel.flush();
        }
    }

    private void closeIfDrained() {
        if (draining && !closed && order.pendingCount() == 0 && unsentResponses == 0) {
            close();
        }
    }

    private void reject(String reason, String detail) {
        parts.metrics().error(reason);
        parts.warn("Closing connection " + id + " (" + reason + "): " + detail);
        close();
    }

    private void close() {
        closed = true;
        channel.close();
    }

    private void scheduleIdleCheck(long delayMs) {
        idleCheck = executeLater(Math.max(1, delayMs), this::checkIdle);
    }

    private void checkIdle() {
        if (closed) {
            return;
        }
        long silentMs = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - lastActivityNanos);
        long idleMs = parts.config().limits().idleMs();
        if (silentMs >= idleMs) {
            LOG.debug("Closing connection {}: idle for {} ms (connections.max.idle.ms)", id, silentMs);
            parts.metrics().error("idle");
            close();
        } else {
            scheduleIdleCheck(idleMs - silentMs);
        }
    }

    private static String reasonOf(Throwable error) {
        Throwable cause = error.getCause();
        return cause == null ? String.valueOf(error.getMessage()) : error.getMessage() + ": " + cause.getMessage();
    }
}
