// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.common.buffer.DirectOpen;
import io.freshet.objectstore.driver.Body;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes large files with O_DIRECT. Filling the page cache can take half of a busy broker's CPU, and brokers have their own
 * caches. Each transfer in progress uses one aligned buffer. Blocking and thread-safe.
 */
final class DirectIo {
    /** Direct transfers begin and end at multiples of this. */
    static final int ALIGNMENT_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(DirectIo.class);

    /** Fewer bytes are not worth a wait for the disk. */
    private static final int MIN_BYTES = 1 << 20;

    /** A usual block of an object fits in, wherever it begins. */
    private static final int BUFFER_BYTES = (1 << 20) + 2 * ALIGNMENT_BYTES;

    /** A whole number of paced steps. */
    private static final int WRITE_BYTES = 4 * DiskThrottle.STEP_BYTES;

    /** For fewer bytes, a copy costs less than separate reads of the unaligned ends. */
    private static final int MIN_IN_PLACE_BYTES = 256 << 10;

    /** Limits how long one read occupies a disk that a WAL may share. */
    private static final int MAX_IN_PLACE_BYTES = 2 << 20;

    private final Deque<ByteBuffer> idleBuffers = new ConcurrentLinkedDeque<>();

    /** Null until the first large file has shown what its file system takes. */
    private volatile @Nullable Boolean isUsable;

    DirectIo(boolean isAllowed) {
        isUsable = isAllowed ? null : false;
    }

    /** Opens an existing file for direct transfers; null if {@code sizeBytes} are too few for that, or the file system has none. */
    @Nullable
    FileChannel open(Path file, OpenOption mode, long sizeBytes) {
        try {
            return sizeBytes >= MIN_BYTES && isUsable(file) ? FileChannel.open(file, mode, DirectOpen.OPTION) : null;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug(
                    "Cannot use direct I/O for {}; using the page cache", file, e); // any other fault comes again there
            return null;
        }
    }

    /** Network file systems often have larger blocks. */
    private boolean isUsable(Path file) throws IOException {
        Boolean known = isUsable;
        if (known == null) {
            long blockBytes = Files.getFileStore(file).getBlockSize();
            known = blockBytes > 0 && ALIGNMENT_BYTES % blockBytes == 0;
            isUsable = known;
        }
        return known;
    }

    /** Both {@code position} and the size of {@code body} must be aligned. */
    void write(FileChannel direct, long position, Body body, DiskThrottle.Steps steps) throws IOException {
        ByteBuffer buffer = takeBuffer();
        try {
            long at = position;
            buffer.limit(WRITE_BYTES);
            for (ByteBuffer view : body.views(BUFFER_BYTES)) {
                while (view.hasRemaining()) {
                    int count = Math.min(view.remaining(), buffer.remaining());
                    buffer.put(view.slice(view.position(), count));
                    view.position(view.position() + count);
                    if (!buffer.hasRemaining()) {
                        at = drain(buffer, direct, at, steps);
                    }
                }
            }
            drain(buffer, direct, at, steps);
        } finally {
            idleBuffers.push(buffer);
        }
    }

    /** Returns the position after the bytes. */
    private static long drain(ByteBuffer buffer, FileChannel direct, long position, DiskThrottle.Steps steps)
            throws IOException {
        int end = buffer.flip().limit();
        while (buffer.position() < end) {
            buffer.limit(buffer.position() + Math.min(end - buffer.position(), steps.maxBytes()));
            steps.run(() -> direct.write(buffer, position + buffer.position()));
        }
        buffer.clear().limit(WRITE_BYTES);
        return position + end;
    }

    /** As {@link FileChannel#read(ByteBuffer, long)}, from any position and into any buffer. The bytes are not copied if
     * the target's address has the same offset in its page as {@code position}. */
    int read(FileChannel direct, ByteBuffer target, long position) throws IOException {
        int before = (int) (position % ALIGNMENT_BYTES);
        boolean isInPlace = target.isDirect()
                && target.remaining() >= MIN_IN_PLACE_BYTES
                && target.alignmentOffset(target.position(), ALIGNMENT_BYTES) == before;
        if (!isInPlace) {
            return readThroughBuffer(direct, target, position, BUFFER_BYTES);
        }
        if (before > 0) {
            return readThroughBuffer(direct, target, position, ALIGNMENT_BYTES);
        }
        int alignedBytes = target.remaining() / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
        int count = direct.read(target.slice(target.position(), Math.min(alignedBytes, MAX_IN_PLACE_BYTES)), position);
        if (count <= 0) {
            return -1;
        }
        target.position(target.position() + count);
        return count;
    }

    private int readThroughBuffer(FileChannel direct, ByteBuffer target, long position, int maxBytes)
            throws IOException {
        ByteBuffer buffer = takeBuffer();
        try {
            int before = (int) (position % ALIGNMENT_BYTES);
            buffer.limit((int) Math.min(maxBytes, alignUp((long) before + target.remaining())));
            int count = Math.min(direct.read(buffer, position - before) - before, target.remaining());
            if (count <= 0) {
                return -1;
            }
            target.put(buffer.slice(before, count));
            return count;
        } finally {
            idleBuffers.push(buffer);
        }
    }

    static long alignUp(long position) {
        return (position + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
    }

    private ByteBuffer takeBuffer() {
        ByteBuffer idle = idleBuffers.poll();
        return idle != null
                ? idle.clear()
                : ByteBuffer.allocateDirect(BUFFER_BYTES + ALIGNMENT_BYTES)
                        .alignedSlice(ALIGNMENT_BYTES)
                        .slice(0, BUFFER_BYTES);
    }
}
