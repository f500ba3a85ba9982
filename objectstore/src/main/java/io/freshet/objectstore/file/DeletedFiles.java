// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.common.runtime.Clock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of large deleted objects in the background, by truncating their files in steps. A file system that is
 * mounted with {@code discard} can occupy the disk for most of a second per GiB that it frees, and a WAL on that disk waits
 * for all of it. Safe for use by many threads.
 */
final class DeletedFiles {
    static final int STEP_BYTES = 2 << 20;
    /** A file that has waited this long is deleted at once, so that the space is freed as fast as it is filled. */
    static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** With less free space, files are deleted at once, so that deleted objects never fill the disk. */
    static final long MIN_FREE_BYTES = 4L << 30;

    private static final Logger LOG = LoggerFactory.getLogger(DeletedFiles.class);

    private final DiskThrottle.Steps steps;
    private final Clock clock;
    private final LongSupplier freeBytes;
    private final Executor executor;
    private volatile boolean isHurried;

    DeletedFiles(DiskThrottle.Steps steps, Clock clock, LongSupplier freeBytes, Executor executor) {
        this.steps = steps;
        this.clock = clock;
        this.freeBytes = freeBytes;
        this.executor = executor;
    }

    /** Deletes {@code file} later. It must have left its key durably, or a crash could bring back a truncated object. */
    void free(Path file) {
        long sinceNanos = clock.nanoTime();
        try {
            executor.execute(() -> {
                shrink(file, sinceNanos);
                delete(file);
            });
        } catch (RejectedExecutionException e) {
            delete(file);
        }
    }

    /** From now on, files are deleted at once. */
    void hurry() {
        isHurried = true;
    }

    private void shrink(Path file, long sinceNanos) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            // Another link, such as that of a backup, must keep the content.
            if (!Integer.valueOf(1).equals(Files.getAttribute(file, "unix:nlink"))) {
                return;
            }
            while (channel.size() > 0 && canWait(sinceNanos)) {
                long sizeBytes = Math.max(0, channel.size() - 1) / STEP_BYTES * STEP_BYTES;
                steps.run(() -> channel.truncate(sizeBytes));
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot truncate {}; deleting it at once", file, e);
        }
    }

    private boolean canWait(long sinceNanos) {
        return !isHurried && clock.nanoTime() - sinceNanos < MAX_WAIT_NANOS && freeBytes.getAsLong() >= MIN_FREE_BYTES;
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Failed to delete {} ({}); it is deleted when the store is next opened", file, e.toString());
        }
    }
}
