// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends checkpoints to one holder, one request at a time. State blocks are sent when they are new, or when the holder lacks them. After a
 * failure or a restart of the holder, all current checkpoints are sent again. Thread-safe; never blocks.
 */
final class CopySender {
    private static final Logger LOG = LoggerFactory.getLogger(CopySender.class);
    private static final int REQUEST_BYTES = 1 << 20;
    private static final int MAX_QUEUED = 100_000;
    private static final int IDLE_TICKS = 5;

    /** @param blocks how many of the newest state blocks are included */
    private record Item(CheckpointCopy copy, int blocks) {}

    private final int nodeId;
    private final CheckpointNodes nodes;
    private final Supplier<List<CheckpointCopy>> current;
    private final Executor executor;
    private final ArrayDeque<Item> urgent = new ArrayDeque<>();
    private final ArrayDeque<Item> background = new ArrayDeque<>();
    /** The holder's incarnation, if it has received or will receive all current checkpoints. */
    private @Nullable Long incarnation;

    private boolean isSending;
    private boolean hasFailed;
    private boolean isClosed;
    private int idleTicks;

    CopySender(int nodeId, CheckpointNodes nodes, Supplier<List<CheckpointCopy>> current, Executor executor) {
        this.nodeId = nodeId;
        this.nodes = nodes;
        this.current = current;
        this.executor = executor;
    }

    /** @param isNew whether its upload begins. It then has its newest block, and overtakes what is sent again */
    void send(CheckpointCopy copy, boolean isNew) {
        synchronized (this) {
            if (urgent.size() + background.size() >= MAX_QUEUED) {
                forget();
            }
            (isNew ? urgent : background).add(new Item(copy, isNew ? 1 : 0));
            if (hasFailed) {
                return;
            }
        }
        start();
    }

    /** Retries after a failure, and occasionally checks whether an idle holder has restarted. */
    void tick() {
        synchronized (this) {
            if (incarnation != null && ++idleTicks < IDLE_TICKS) {
                return;
            }
        }
        start();
    }

    synchronized void close() {
        isClosed = true;
    }

    private void start() {
        synchronized (this) {
            if (isSending || isClosed) {
                return;
            }
            isSending = true;
            idleTicks = 0;
        }
        CompletableFuture.completedFuture(null)
                .thenComposeAsync(nothing -> request(), executor)
                .whenComplete((done, error) -> finish(error));
    }

    private CompletableFuture<Void> request() {
        List<Item> items = new ArrayList<>();
        List<Frame> frames = new ArrayList<>();
        long sizeBytes = 0;
        for (Item item; sizeBytes < REQUEST_BYTES && (item = next()) != null; ) {
            if (item.copy.stateBytes() <= Frame.MAX_BYTES) {
                items.add(item);
                for (Frame frame : item.copy.encode(item.blocks)) {
                    frames.add(frame);
                    sizeBytes += frame.sizeBytes();
                }
            }
        }
        return nodes.of(nodeId).put(Frame.join(frames)).thenAccept(response -> onResponse(items, response));
    }

    private synchronized @Nullable Item next() {
        return urgent.isEmpty() ? background.poll() : urgent.poll();
    }

    private synchronized void onResponse(List<Item> items, ByteBuffer response) {
        Long responder = response.getLong();
        while (response.hasRemaining()) {
            background.addFirst(new Item(items.get(response.getInt()).copy, Integer.MAX_VALUE));
        }
        if (!responder.equals(incarnation)) {
            incarnation = responder;
            current.get().forEach(copy -> background.add(new Item(copy, 0)));
        }
    }

    private void finish(@Nullable Throwable error) {
        synchronized (this) {
            isSending = false;
            hasFailed = error != null;
            if (hasFailed) {
                LOG.debug("Failed to send checkpoints to node {}; will retry", nodeId, error);
                forget();
            }
            if (urgent.isEmpty() && background.isEmpty()) {
                return;
            }
        }
        start();
    }

    private void forget() {
        incarnation = null;
        urgent.clear();
        background.clear();
    }
}
