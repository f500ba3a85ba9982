// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.iceberg.exceptions.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the table metadata that a broker's requests hold in memory, because an OutOfMemoryError ends the broker. A request takes about six
 * times the size of the file. Requests that read a large file run one at a time, and a file that is too large is not read. Writers have no
 * limit, so that they can shrink such a table. Thread-safe.
 */
public final class MetadataMemory {
    public static final MetadataMemory OF_HEAP =
            new MetadataMemory(Runtime.getRuntime().maxMemory());

    private static final int HEAP_PER_BYTE = 12;
    private static final int HEAP_PER_CONCURRENT_BYTE = 256;
    private static final int GZIP_RATIO = 8;

    /** Iceberg's catalogs open the files, and pass no context. */
    private static final ThreadLocal<MetadataMemory> CURRENT = new ThreadLocal<>();

    private final long heapBytes;
    private final Semaphore large = new Semaphore(1, true);
    private volatile @Nullable Thread holder;

    /** Iceberg retries a read for more than a minute after any other exception. */
    private static final class TooLargeException extends NotFoundException {
        TooLargeException(String message) {
            super("%s", message);
        }
    }

    public MetadataMemory(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** Runs a request with the limit, unless it already has one. UNAVAILABLE if it needs a file that is too large. */
    public <T> T limit(Supplier<T> request) {
        boolean isOutermost = CURRENT.get() == null;
        if (isOutermost) {
            CURRENT.set(this);
        }
        try {
            return request.get();
        } catch (TooLargeException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        } finally {
            if (isOutermost) {
                CURRENT.remove();
                if (Thread.currentThread().equals(holder)) {
                    holder = null;
                    large.release();
                }
            }
        }
    }

    /** Called before any file is read. May block. */
    static void admit(String location, long sizeBytes) {
        MetadataMemory memory = CURRENT.get();
        if (memory != null && location.contains(".metadata.json")) {
            boolean isCompressed = location.endsWith(".gz.metadata.json") || location.endsWith(".gz");
            memory.reserve(isCompressed ? sizeBytes * GZIP_RATIO : sizeBytes);
        }
    }

    private void reserve(long sizeBytes) {
        if (sizeBytes > heapBytes / HEAP_PER_BYTE) {
            throw new TooLargeException("The table's metadata has about " + sizeBytes
                    + " bytes, but this broker's heap allows "
                    + heapBytes / HEAP_PER_BYTE
                    + ". The table of a topic shrinks when it is next published, unless gc.enabled is false. Otherwise,"
                    + " increase the heap with KAFKA_HEAP_OPTS, and expire snapshots");
        }
        if (sizeBytes > heapBytes / HEAP_PER_CONCURRENT_BYTE
                && !Thread.currentThread().equals(holder)) {
            large.acquireUninterruptibly();
            holder = Thread.currentThread();
        }
    }
}
