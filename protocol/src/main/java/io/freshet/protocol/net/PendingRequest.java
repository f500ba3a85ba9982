// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.ResponseMemory;
import io.freshet.protocol.WriteKind;
import io.netty.buffer.ByteBuf;
import java.lang.ref.Cleaner;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * A request and its position in its connection's order. It may be completed once, from any thread; the outgoing bytes are confined to the
 * connection's event loop.
 */
final class PendingRequest implements KafkaRequest {
    private final KafkaConnection connection;
    private final RequestContext context;
    private final AbstractRequest body;
    private final Frame frame;
    private final RequestMemory.@Nullable Grant heap;
    private final long receivedNanos;
    private final ResponseMemory.Account responseMemory;
    private final AtomicBoolean responded = new AtomicBoolean();

    /** The frame and the estimated heap, including that of the response. */
    final long memoryBytes;

    /** Set before the handler is called. It outlasts the connection if the handler still holds the request. */
    ProducePipelines.@Nullable Charge charge;

    /**
     * The monotonic times at which the handler was called, the handler returned, and the response was ready. These and all following fields
     * are confined to the event loop.
     */
    long beganNanos;

    long handledNanos;
    long respondedNanos;

    @Nullable
    WriteKind writeKind;

    /** Set on the event loop when the response is ready; empty for a request without a response. */
    @Nullable
    List<ByteBuf> outgoing;

    /** The response whose records back {@link #outgoing}. */
    @Nullable
    AbstractResponse response;

    private boolean isResponseForgotten;

    PendingRequest(
            KafkaConnection connection,
            RequestContext context,
            AbstractRequest body,
            Frame frame,
            RequestMemory.@Nullable Grant heap,
            long heapBytes,
            long receivedNanos) {
        this.connection = connection;
        this.context = context;
        this.body = body;
        this.frame = frame;
        this.heap = heap;
        this.memoryBytes = Frame.pooledBytes(frame.bytes().capacity()) + heapBytes + ProducePipelines.REQUEST_BYTES;
        this.responseMemory = connection.openAccount();
        this.receivedNanos = receivedNanos;
    }

    @Override
    public RequestContext context() {
        return context;
    }

    @Override
    public ResponseMemory.Account responseMemory() {
        return responseMemory;
    }

    boolean isFetch() {
        return body instanceof FetchRequest;
    }

    @Override
    public void writes(WriteKind kind) {
        connection.execute(() -> writeKind = writeKind == null ? kind : writeKind.and(kind));
    }

    /** Whether the request counts against the heap budget. */
    boolean holdsHeap() {
        return heap != null;
    }

    boolean isLarge() {
        return heap != null && heap.size() == RequestSize.LARGE;
    }

    /** Also releases the request's share of the heap, unless its response remains to be sent. */
    void releaseFrame() {
        frame.release();
        if (outgoing == null) {
            releaseCharge();
        }
        if (outgoing == null || outgoing.isEmpty()) {
            releaseHeap();
            responseMemory.close();
        }
    }

    boolean isCompleted() {
        return responded.get();
    }

    /** Lets a handler respond again, after its response was discarded. */
    void reopen() {
        responded.set(false);
    }

    /** Releases the frame's buffer if the handler discards this request without completing it. */
    void releaseWhenUnreachable(Cleaner cleaner) {
        // The action must not refer to this request, or to the frame's grant, which leads to the handler.
        AtomicBoolean isCompleted = responded;
        ByteBuf bytes = frame.bytes();
        cleaner.register(this, () -> {
            if (isCompleted.compareAndSet(false, true)) {
                bytes.release();
            }
        });
    }

    /** Repeated calls have no effect. Any thread. */
    void releaseHeap() {
        if (heap != null) {
            heap.giveBack();
        }
    }

    private void releaseCharge() {
        if (charge != null) {
            charge.release();
        }
    }

    /** The outgoing bytes, which now belong to the caller. */
    List<ByteBuf> takeOutgoing() {
        List<ByteBuf> buffers = outgoing == null ? List.of() : outgoing;
        outgoing = null;
        releaseCharge();
        return buffers;
    }

    /** Frees outgoing bytes that were not handed to the channel, and the response's records. Event loop only. */
    void dropOutgoing() {
        if (outgoing != null) {
            takeOutgoing().forEach(ByteBuf::release);
        }
        releaseRecords();
    }

    /** For a serialized response without records, whose objects need several times the heap of its bytes. */
    void forgetResponse() {
        isResponseForgotten = response != null;
        response = null;
    }

    void releaseRecords() {
        if (response != null || isResponseForgotten) {
            if (response != null) {
                ResponseRecords.release(response);
            }
            response = null;
            isResponseForgotten = false;
            releaseHeap();
            responseMemory.close();
        }
    }

    /** Responds to a request whose handler threw. Returns false if the request was already completed. */
    boolean fail(Throwable error) {
        if (!responded.compareAndSet(false, true)) {
            return false;
        }
        AbstractResponse errorResponse = errorResponse(error);
        if (errorResponse != null) {
            connection.respond(this, errorResponse);
        } else {
            connection.end(this, "a handler failed and the request has no error response");
        }
        return true;
    }

    private @Nullable AbstractResponse errorResponse(Throwable error) {
        try {
            return body.getErrorResponse(error);
        } catch (RuntimeException e) {
            return null;
        }
    }

    @Override
    public RequestHeader header() {
        return context.header;
    }

    @Override
    public AbstractRequest body() {
        return body;
    }

    @Override
    public KafkaPrincipal principal() {
        return context.principal;
    }

    @Override
    public InetAddress clientAddress() {
        return context.clientAddress;
    }

    @Override
    public String listenerName() {
        return context.listenerName();
    }

    @Override
    public String connectionId() {
        return context.connectionId;
    }

    @Override
    public long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        return frame.retainedPart(part);
    }

    @Override
    public void markAsBulk(int maxFrameBytes) {
        frame.grant().giveBack();
        connection.execute(() -> connection.becomeBulk(maxFrameBytes));
    }

    @Override
    public void respond(AbstractResponse response) {
        if (!responded.compareAndSet(false, true)) {
            ResponseRecords.release(response);
            throw respondedTwice();
        }
        connection.respond(this, response);
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        if (!responded.compareAndSet(false, true)) {
            throw respondedTwice();
        }
        if (!effect.isDone() || effect.isCompletedExceptionally()) {
            connection.settle(this, effect);
        }
        connection.respond(this, null);
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        connection.executeBatched(task);
    }

    @Override
    public void whenDisconnected(Runnable action) {
        connection.whenClosed(action);
    }

    @Override
    public boolean isDisconnected() {
        return !connection.isOpen();
    }

    @Override
    public void disconnect(String reason) {
        if (!responded.compareAndSet(false, true)) {
            throw respondedTwice();
        }
        connection.end(this, reason);
    }

    private IllegalStateException respondedTwice() {
        return new IllegalStateException("Request " + context.header + " from " + context.connectionId
                + " was completed twice; a handler must respond to each request exactly once");
    }

    @Override
    public void pause(long ms) {
        connection.pause(ms);
    }
}
