// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;

/** An object that is read. Used by one thread. */
final class StoredInput implements InputFile {
    private static final long UNKNOWN = -1;

    private final ObjectStore store;
    private final String location;
    private final String key;
    private long sizeBytes;

    StoredInput(ObjectStore store, String location, String key) {
        this(store, location, key, UNKNOWN);
    }

    StoredInput(ObjectStore store, String location, String key, long sizeBytes) {
        this.store = store;
        this.location = location;
        this.key = key;
        this.sizeBytes = sizeBytes;
    }

    @Override
    public long getLength() {
        if (sizeBytes == UNKNOWN) {
            sizeBytes = StoreFutures.of(store.stat(key))
                    .map(ObjectStat::sizeBytes)
                    .orElseThrow(() -> new NotFoundException("File does not exist: %s", location));
        }
        return sizeBytes;
    }

    @Override
    public SeekableInputStream newStream() {
        long length;
        try {
            length = getLength();
        } catch (NotFoundException e) {
            throw new NotFoundException(e, "Failed to open input stream for file: %s (it does not exist)", location);
        }
        MetadataMemory.admit(location, length);
        return new Stream(length);
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public boolean exists() {
        Optional<ObjectStat> found = StoreFutures.of(store.stat(key));
        return found.isPresent();
    }

    /** Reads the object in windows, each with one request. */
    private final class Stream extends SeekableInputStream {
        private static final int WINDOW_BYTES = 1 << 20;

        private final long endPosition;
        private long windowStart;
        private ByteBuffer window = ByteBuffer.allocate(0);

        Stream(long endPosition) {
            this.endPosition = endPosition;
        }

        @Override
        public long getPos() {
            return windowStart + window.position();
        }

        @Override
        public void seek(long position) throws IOException {
            if (position < 0 || position > endPosition) {
                throw new EOFException(
                        "Position " + position + " is outside " + location + ", which has " + endPosition + " bytes");
            }
            if (position >= windowStart && position <= windowStart + window.limit()) {
                window.position((int) (position - windowStart));
            } else {
                windowStart = position;
                window = ByteBuffer.allocate(0);
            }
        }

        @Override
        public int read() throws IOException {
            return fill() ? window.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] to, int start, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, window.remaining());
            window.get(to, start, count);
            return count;
        }

        /** Whether there is a byte to read. */
        private boolean fill() throws IOException {
            if (window.hasRemaining()) {
                return true;
            }
            long position = getPos();
            if (position >= endPosition) {
                return false;
            }
            ByteBuffer next = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, endPosition - position));
            try {
                StoreFutures.of(store.read(key, position, next));
            } catch (FreshetException e) {
                if (e.kind() == ErrorKind.MISSING) {
                    throw new NotFoundException(e, "File does not exist: %s", location);
                }
                throw new IOException("Cannot read " + location + ": " + e.getMessage(), e);
            }
            windowStart = position;
            window = next.flip();
            return true;
        }
    }
}
