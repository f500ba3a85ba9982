// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Splits a {@link StreamedBody} into chunks, and optionally compresses them. Used by one thread at a time. */
final class BodyChunks implements AutoCloseable {
    /** Before compression. */
    static final int CHUNK_BYTES = 64 << 10;

    /** The state of zlib, which is outside the heap. */
    private static final int COMPRESSOR_BYTES = 256 << 10;

    private final StreamedBody body;
    private final ByteArrayOutputStream plain = new ByteArrayOutputStream();
    private final ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    private final OutputStream encoder;
    private boolean hasNext = true;

    BodyChunks(StreamedBody body, boolean isCompressed) {
        this.body = body;
        try {
            this.encoder = isCompressed ? new FastGzip(encoded) : encoded;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The memory that sending {@code body} needs. */
    static long memoryBytes(StreamedBody body, boolean isCompressed) {
        return body.retainedBytes() + 4L * CHUNK_BYTES + (isCompressed ? COMPRESSOR_BYTES : 0);
    }

    boolean hasNext() {
        return hasNext;
    }

    /** May be empty. */
    byte[] next() throws IOException {
        plain.reset();
        while (hasNext && plain.size() < CHUNK_BYTES) {
            hasNext = body.writeNext(plain);
        }
        plain.writeTo(encoder);
        if (!hasNext) {
            encoder.close();
        }
        byte[] chunk = encoded.toByteArray();
        encoded.reset();
        return chunk;
    }

    @Override
    public void close() {
        if (encoder instanceof FastGzip gzip) {
            gzip.discard();
        }
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 8 << 10);
            def.setLevel(Deflater.BEST_SPEED);
        }

        void discard() {
            def.end();
        }
    }
}
