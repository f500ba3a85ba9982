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
 * Writes an object while it is made: what does not fit into one piece goes up piece by piece, and the writer waits for a slow store. Used
 * by one thread; the store asks for pieces on its own.
 */
final class UploadStream extends PositionOutputStream {
    private static final int FIRST_BYTES = 64 << 10;
    private static final int PIECE_BYTES = 4 << 20;

    private final ObjectStore store;
    private final String key;
    private final Pieces pieces = new Pieces();
    private byte[] piece = new byte[FIRST_BYTES];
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
            System.arraycopy(from, start + done, piece, filled, count);
            filled += count;
            done += count;
        }
        position += length;
    }

    /** Free bytes in the piece, at least one. */
    private int room(int wanted) throws IOException {
        if (filled + wanted > piece.length && piece.length < PIECE_BYTES) {
            int size = Math.max(2 * piece.length, filled + Math.min(wanted, PIECE_BYTES));
            piece = Arrays.copyOf(piece, Math.min(PIECE_BYTES, size));
        }
        if (filled == piece.length) {
            if (upload == null) {
                upload = store.putPieces(key, pieces::next);
                upload.whenComplete((done, error) -> pieces.end());
            }
            handOver();
            piece = new byte[PIECE_BYTES];
        }
        return piece.length - filled;
    }

    private void handOver() throws IOException {
        if (!pieces.hand(List.of(ByteBuffer.wrap(piece, 0, filled))) && upload != null) {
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
            await(store.put(key, List.of(ByteBuffer.wrap(piece, 0, filled))));
            return;
        }
        if (filled > 0) {
            handOver();
        }
        pieces.hand(List.of());
        await(upload);
    }

    private void await(CompletableFuture<Void> written) throws IOException {
        try {
            Answers.of(written);
        } catch (FreshetException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** One piece on its way from the writer to the store. */
    private static final class Pieces {
        private @Nullable List<ByteBuffer> waiting;
        private @Nullable CompletableFuture<List<ByteBuffer>> asked;
        private boolean isOver;

        synchronized CompletableFuture<List<ByteBuffer>> next() {
            if (waiting != null) {
                CompletableFuture<List<ByteBuffer>> given = CompletableFuture.completedFuture(waiting);
                waiting = null;
                notifyAll();
                return given;
            }
            asked = new CompletableFuture<>();
            return asked;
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
                taker = asked;
                asked = null;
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
