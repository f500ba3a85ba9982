// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.buffer.DirectOpen;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the files of one directory with O_DIRECT. The copy into its aligned buffer replaces the kernel's copy into the page cache. Blocks;
 * used by one thread at a time.
 */
final class DirectWriter {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWriter.class);
    private static final int BLOCK_BYTES = ReplicaDisk.BLOCK_BYTES;
    private static final int MAX_BUFFER_BYTES = 2 << 20;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private boolean hasWorked;
    private boolean isUnsupported;

    /** Null if the file system has no direct I/O, or needs larger blocks for it, as network file systems and ZFS do. */
    @Nullable
    FileChannel open(Path file) {
        try {
            isUnsupported |=
                    !hasWorked && BLOCK_BYTES % Files.getFileStore(file).getBlockSize() != 0;
            FileChannel direct =
                    isUnsupported ? null : FileChannel.open(file, StandardOpenOption.WRITE, DirectOpen.OPTION);
            hasWorked = direct != null;
            return direct;
        } catch (IOException | UnsupportedOperationException | ArithmeticException e) {
            LOG.debug("Cannot use direct I/O for {}; using the page cache", file, e);
            isUnsupported = !hasWorked;
            return null;
        }
    }

    /** Consumes {@code parts}. */
    void write(FileChannel direct, long position, List<ByteBuffer> parts) throws IOException {
        long sizeBytes = 0;
        for (ByteBuffer part : parts) {
            sizeBytes += part.remaining();
        }
        if (buffer.capacity() < Math.min(sizeBytes, MAX_BUFFER_BYTES)) {
            int capacity = (int) Math.min(2 * Long.highestOneBit(sizeBytes), MAX_BUFFER_BYTES);
            buffer = ByteBuffer.allocateDirect(capacity + BLOCK_BYTES)
                    .alignedSlice(BLOCK_BYTES)
                    .slice(0, capacity);
        }
        buffer.clear();
        long at = position;
        for (ByteBuffer part : parts) {
            while (part.hasRemaining()) {
                int count = Math.min(part.remaining(), buffer.remaining());
                buffer.put(buffer.position(), part, part.position(), count).position(buffer.position() + count);
                part.position(part.position() + count);
                if (!buffer.hasRemaining()) {
                    at = drain(direct, at);
                }
            }
        }
        drain(direct, at);
    }

    private long drain(FileChannel direct, long position) throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            direct.write(buffer, position + buffer.position());
        }
        long end = position + buffer.limit();
        buffer.clear();
        return end;
    }
}
