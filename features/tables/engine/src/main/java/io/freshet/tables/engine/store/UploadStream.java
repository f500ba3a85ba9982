// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.iceberg.io.PositionOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Streams an object to the store. Data that exceeds one chunk is uploaded chunk by chunk, and a slow store blocks the writer. Written by
 * one thread; the store requests chunks on its own threads.
 */
final class UploadStream extends PositionOutputStream {
    private static final int FIRST_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 4 << 20;

    private final ObjectStore store;
    private final String key;
    private final Chunks chunks = new Chunks();
    private byte[] chunk = new byte[FIRST_BYTES];
    private int filled;
    private long position;
    private @Nullable CompletableFuture<Void> upload;
    private boolean isClosed;

    UploadStream(ObjectStore store, String key) {
        this.store = store;
        this.key = key;
    }

    @Override
    public long getPos() {
        return position;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] from, int start, int length) throws IOException {
        int done = 0;
        while (done < length) {
            int count = Math.min(room(length - done), length - done);
            System.arraycopy(from, start + done, chunk, filled, count);
            filled += count;
            done += count;
        }
        position += length;
    }

    /** The free bytes in the current chunk; at least one. */
    private int room(int wanted) throws IOException {
        if (filled + wanted > chunk.length && chunk.length < CHUNK_BYTES) {
            int size = Math.max(2 * chunk.length, filled + Math.min(wanted, CHUNK_BYTES));
            chunk = Arrays.copyOf(chunk, Math.min(CHUNK_BYTES, size));
        }
        if (filled == chunk.length) {
            if (upload == null) {
                upload = store.putChunks(key, chunks::next);
                upload.whenComplete((done, error) -> chunks.end());
            }
            handOver();
            chunk = new byte[CHUNK_BYTES];
        }
        return chunk.length - filled;
    }

    private void handOver() throws IOException {
        if (!chunks.hand(List.of(ByteBuffer.wrap(chunk, 0, filled))) && upload != null) {
            await(upload);
        }
        filled = 0;
    }

    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (upload == null) {
            await(store.put(key, List.of(ByteBuffer.wrap(chunk, 0, filled))));
            return;
        }
        if (filled > 0) {
            handOver();
        }
        chunks.hand(List.of());
        await(upload);
    }

    private void await(CompletableFuture<Void> written) throws IOException {
        try {
            StoreFutures.of(written);
        } catch (FreshetException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Passes one chunk at a time from the writer to the store. */
    private static final class Chunks {
        private @Nullable List<ByteBuffer> waiting;
        private @Nullable CompletableFuture<List<ByteBuffer>> requested;
        private boolean isOver;

        synchronized CompletableFuture<List<ByteBuffer>> next() {
            if (waiting != null) {
                CompletableFuture<List<ByteBuffer>> given = CompletableFuture.completedFuture(waiting);
                waiting = null;
                notifyAll();
                return given;
            }
            requested = new CompletableFuture<>();
            return requested;
        }

        /** Returns when the store has room for it; false if the upload is over and will take nothing any more. */
        boolean hand(List<ByteBuffer> next) throws IOException {
            CompletableFuture<List<ByteBuffer>> taker;
            synchronized (this) {
                while (waiting != null && !isOver) {
                    try {
                        wait();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new IOException("Interrupted while writing", e);
                    }
                }
                if (isOver) {
                    return false;
                }
                taker = requested;
                requested = null;
                if (taker == null) {
                    waiting = next;
                }
            }
            if (taker != null) {
                taker.complete(next);
            }
            return true;
        }

        synchronized void end() {
            isOver = true;
            notifyAll();
        }
    }
}
