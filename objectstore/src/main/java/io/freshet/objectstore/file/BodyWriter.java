// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.objectstore.driver.Body;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Adds bytes to the end of files: directly where that is possible, else through the page cache. Blocking; safe for use by many threads. */
final class BodyWriter {
    private static final int CHUNK_BYTES = 1 << 20;
    /**
     * Dirty bytes after which a file is synced while it is being written. One sync of a whole object would keep the disk's
     * queue full for so long that synchronous writes of others, the WAL's above all, wait behind it: measured on ext4 with
     * 64 MiB objects, the WAL's p99 fell to a third.
     */
    private static final int SYNC_STEP_BYTES = 4 << 20;

    private final DirectIo directIo;

    BodyWriter(DirectIo directIo) {
        this.directIo = directIo;
    }

    /** @param channel of {@code file}; the bytes are durable when the caller has forced it */
    void append(Path file, FileChannel channel, Body body, DiskThrottle.Steps steps) throws IOException {
        long start = channel.size();
        long headBytes = DirectIo.alignUp(start) - start;
        long alignedBytes = (body.sizeBytes() - headBytes) / DirectIo.ALIGNMENT_BYTES * DirectIo.ALIGNMENT_BYTES;
        try (FileChannel direct = directIo.open(file, StandardOpenOption.WRITE, alignedBytes)) {
            if (direct == null) {
                writeCached(channel, start, body);
                return;
            }
            long tailFrom = headBytes + alignedBytes;
            writeCached(channel, start, body.part(0, headBytes));
            directIo.write(direct, start + headBytes, body.part(headBytes, alignedBytes), steps);
            writeCached(channel, start + tailFrom, body.part(tailFrom, body.sizeBytes() - tailFrom));
        }
    }

    private static void writeCached(FileChannel channel, long position, Body body) throws IOException {
        long at = position;
        long syncedTo = position;
        for (ByteBuffer view : body.views(CHUNK_BYTES)) {
            while (view.hasRemaining()) {
                at += channel.write(view, at);
            }
            if (at - syncedTo >= SYNC_STEP_BYTES) {
                channel.force(false);
                syncedTo = at;
            }
        }
    }
}
