// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Turns the frames of one connection into requests within the limits of {@link RequestHeap}. Most frames are parsed at
 * once. An expensive frame first waits for its share of the heap, and a large one is parsed by a worker. Confined to the
 * connection's event loop.
 */
final class RequestAdmission implements RequestMemory.Holder {
    private final ServerParts parts;
    private final RequestParser parser;
    private final KafkaConnection connection;

    /** The frame that waits for the heap, or whose result waits for {@link #poll}. */
    private @Nullable Frame frame;

    private RequestMemory.@Nullable Grant grant;
    private RequestParser.@Nullable Parsed parsed;
    private @Nullable RuntimeException failure;
    private long heapBytes;
    private boolean isOnWorker;
    private boolean isClosed;

    RequestAdmission(ServerParts parts, RequestParser parser, KafkaConnection connection) {
        this.parts = parts;
        this.parser = parser;
        this.connection = connection;
    }

    /** Whether a frame was offered and has not become a request yet. */
    boolean isBusy() {
        return frame != null;
    }

    /** Takes the next frame. Throws a RuntimeException if it is malformed or too expensive. */
    void offer(Frame ownedFrame) {
        frame = ownedFrame;
        heapBytes = parser.cost(ownedFrame.bytes().nioBuffer(), parts.heap().maxRequestBytes());
        if (heapBytes > RequestHeap.UNCOUNTED_BYTES) {
            grant = parts.heap().budget().acquire((int) heapBytes, this);
        }
    }

    /** The request of the offered frame, or null if it is not ready. Throws a RuntimeException if it is malformed. */
    @Nullable
    PendingRequest poll() {
        Frame waiting = frame;
        RequestMemory.Grant heap = grant;
        if (waiting == null || isOnWorker || (heap != null && !heap.isGiven())) {
            return null;
        }
        if (failure != null) {
            throw failure;
        }
        RequestParser.Parsed result = parsed;
        if (result == null && heap != null && heap.size() == RequestSize.LARGE) {
            parseOnWorker(waiting, heap);
            return null;
        }
        if (result == null) {
            result = heap == null ? parser.parse(waiting.bytes().nioBuffer()) : checkAndParse(waiting);
        }
        frame = null;
        grant = null;
        parsed = null;
        return new PendingRequest(
                connection,
                result.context(),
                result.body(),
                waiting,
                heap,
                heapBytes,
                parts.clock().nanoTime());
    }

    private void parseOnWorker(Frame large, RequestMemory.Grant heap) {
        try {
            parts.heap().workers().execute(() -> {
                Runnable outcome = parseLarge(large);
                if (!connection.execute(() -> finish(outcome))) {
                    large.release();
                    heap.giveBack();
                }
            });
        } catch (RejectedExecutionException e) {
            throw new IllegalStateException("The server is shutting down", e);
        }
        isOnWorker = true;
    }

    /** Runs on a worker, and returns what the event loop must do with the result. */
    private Runnable parseLarge(Frame large) {
        try {
            RequestParser.Parsed result = checkAndParse(large);
            return () -> parsed = result;
        } catch (RuntimeException e) {
            return () -> failure = e;
        } catch (Error e) {
            return () -> failure = new IllegalStateException("Failed to parse the request", e);
        }
    }

    private RequestParser.Parsed checkAndParse(Frame expensive) {
        RequestCost.checkKeys(expensive.bytes().nioBuffer());
        return parser.parse(expensive.bytes().nioBuffer());
    }

    private void finish(Runnable outcome) {
        isOnWorker = false;
        outcome.run();
        if (isClosed) {
            close();
        } else {
            connection.memoryGranted();
        }
    }

    /** Frees the offered frame, at once or when its worker has finished. */
    void close() {
        isClosed = true;
        if (isOnWorker) {
            return;
        }
        if (frame != null) {
            frame.release();
            frame = null;
        }
        if (grant != null) {
            grant.giveBack();
            grant = null;
        }
    }

    @Override
    public void granted() {
        connection.memoryGranted();
    }

    /** Only incomplete frames are evicted. */
    @Override
    public void evict(RequestMemory.Grant evicted, int enoughBytes) {}
}
