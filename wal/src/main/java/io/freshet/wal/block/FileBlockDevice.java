// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.DirectOpen;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file, or a raw device by its path. Opened with O_DIRECT and O_DSYNC where that works, otherwise written through the page cache with
 * fdatasync after each write. Holds an exclusive lock on the file, which the operating system drops when the process ends however it ends.
 * A file is filled with real zeros up to its size when it is created, so that writes never allocate and never meet a full file system; this
 * took 0.3 s for 512 MiB where it was measured.
 *
 * <p>An NFSv4 lock can expire unnoticed. All further I/O on the descriptor then fails, but operations on the path still succeed. The file
 * is therefore changed only through the locked descriptor, and never deleted or renamed.
 *
 * <p>Of concurrent writes through the page cache, only one may report a failed flush. None is durable unless all succeed.
 */
public final class FileBlockDevice implements BlockDevice {
    private static final Logger LOG = LoggerFactory.getLogger(FileBlockDevice.class);
    private static final int FILL_BYTES = 1 << 20;

    /**
     * The files that this process has open, each with the token of its opener. Closing any descriptor of a file releases the process's lock
     * on it, so a second opener must be rejected before it has one. A thread that hangs in NFS can outlive a restart inside the process.
     */
    private static final Map<Path, Object> OPEN = new ConcurrentHashMap<>();

    private final Path path;
    private final Object token;
    private final FileChannel channel;
    private final boolean isDirect;
    private final int alignmentBytes;
    private final long sizeBytes;

    private FileBlockDevice(Path path, Object token, Opened opened, long sizeBytes) {
        this.path = path;
        this.token = token;
        this.channel = opened.channel();
        this.isDirect = opened.isDirect();
        this.alignmentBytes = opened.alignmentBytes();
        this.sizeBytes = sizeBytes;
    }

    private record Opened(FileChannel channel, boolean isDirect, int alignmentBytes) {}

    /** Opens {@code path} by the best way the file system allows; see {@link #open(Path, long, boolean)}. */
    public static FileBlockDevice open(Path path, long sizeBytes) {
        return open(path, sizeBytes, true);
    }

    /**
     * Opens or makes the file and takes its lock.
     *
     * @param sizeBytes what a file is extended to; a raw device or a larger file keeps its size
     * @param mayBeDirect whether O_DIRECT is tried
     * @throws FreshetException UNAVAILABLE if another process, or this one, has it open, or if the file cannot be opened or
     *     filled (no space, no right)
     */
    public static FileBlockDevice open(Path path, long sizeBytes, boolean mayBeDirect) {
        try {
            FileBlockDevice device = openLocked(path, sizeBytes, mayBeDirect, Set.of(StandardOpenOption.CREATE));
            LOG.info("The WAL uses {}", device.description());
            return device;
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The WAL " + path + " of " + sizeBytes + " bytes could not be opened (" + e
                            + "): check that its directory exists, is writable and has enough free space",
                    e);
        }
    }

    /**
     * Reopens and locks a file or device that this process had open before. Never creates or extends it: if it is missing, for example
     * because its volume is, a new file would hide the return of the original.
     *
     * @throws FreshetException UNAVAILABLE if it is gone, cannot be opened, or another process has it open
     */
    public static FileBlockDevice reopen(Path path) {
        try {
            return openLocked(path, 0, true, Set.of());
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The WAL " + path + " could not be reopened (" + e
                            + "): check that its volume is mounted and writable",
                    e);
        }
    }

    private static FileBlockDevice openLocked(Path path, long sizeBytes, boolean mayBeDirect, Set<OpenOption> more)
            throws IOException {
        Object token = new Object();
        if (OPEN.putIfAbsent(path, token) != null) {
            throw locked(path);
        }
        try {
            Opened opened = openChannel(path, mayBeDirect, more);
            try {
                lock(path, opened.channel());
                if (Files.isRegularFile(path)) {
                    fill(path, opened.channel(), RingGeometry.alignUp(sizeBytes));
                }
                return new FileBlockDevice(path, token, opened, opened.channel().size());
            } catch (IOException | RuntimeException e) {
                opened.channel().close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            OPEN.remove(path, token);
            throw e;
        }
    }

    private static Opened openChannel(Path path, boolean mayBeDirect, Set<OpenOption> more) throws IOException {
        if (mayBeDirect) {
            Opened direct = tryDirect(path, more);
            if (direct != null) {
                return direct;
            }
        }
        return new Opened(FileChannel.open(path, options(more).toArray(new OpenOption[0])), false, 1);
    }

    private static List<OpenOption> options(Set<OpenOption> more) {
        List<OpenOption> options = new ArrayList<>(List.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
        options.addAll(more);
        return options;
    }

    private static @Nullable Opened tryDirect(Path path, Set<OpenOption> more) {
        List<OpenOption> options = options(more);
        options.add(StandardOpenOption.DSYNC);
        options.add(DirectOpen.OPTION);
        try {
            FileChannel channel = FileChannel.open(path, options.toArray(new OpenOption[0]));
            long alignment;
            try {
                alignment = Files.getFileStore(path).getBlockSize();
            } catch (IOException | UnsupportedOperationException e) {
                channel.close(); // the garbage collector would close it later, and so release the lock
                throw e;
            }
            if (alignment <= RingGeometry.BLOCK_BYTES && RingGeometry.BLOCK_BYTES % alignment == 0) {
                return new Opened(channel, true, (int) alignment);
            }
            channel.close();
            LOG.info(
                    "The WAL {} is on a file system with a block size of {} bytes, which is too large for direct I/O",
                    path,
                    alignment);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.info("The WAL {} cannot be opened for direct I/O ({})", path, e.toString());
        }
        return null;
    }

    private static void lock(Path path, FileChannel channel) throws IOException {
        @Nullable FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            LOG.debug("This process already has {} open", path, e);
        }
        if (lock == null) {
            throw locked(path);
        }
    }

    private static FreshetException locked(Path path) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The WAL " + path
                        + " is locked by another process or is already open in this one. If a broker hangs with the"
                        + " lock, kill it or stop its machine. If two brokers have the same wal.path, stop one and give each its own");
    }

    private static void fill(Path path, FileChannel channel, long sizeBytes) throws IOException {
        long position = RingGeometry.alignDown(channel.size());
        if (position >= sizeBytes) {
            return;
        }
        long missingBytes = sizeBytes - position;
        long freeBytes = Files.getFileStore(path).getUsableSpace();
        if (freeBytes < missingBytes) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The WAL " + path + " needs " + missingBytes + " more bytes, but its file system has only "
                            + freeBytes + " bytes free: free some space, move the WAL, or configure a smaller one");
        }
        long oldBytes = channel.size();
        try {
            fillWithZeros(channel, position, sizeBytes);
        } catch (IOException e) {
            channel.truncate(oldBytes);
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The WAL " + path + " needs " + missingBytes + " more bytes, but writing them failed (" + e
                            + ") although its file system had " + freeBytes + " bytes free before and has "
                            + Files.getFileStore(path).getUsableSpace()
                            + " now: free some space, raise this user's quota or file size limit, move the WAL, or"
                            + " configure a smaller one",
                    e);
        }
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null) {
            try (FileChannel handle = FileChannel.open(directory, StandardOpenOption.READ)) {
                handle.force(true);
            }
        }
    }

    private static void fillWithZeros(FileChannel channel, long from, long sizeBytes) throws IOException {
        ByteBuffer zeros = RingGeometry.alignedBuffer(FILL_BYTES);
        long position = from;
        while (position < sizeBytes) {
            zeros.clear().limit((int) Math.min(FILL_BYTES, sizeBytes - position));
            while (zeros.hasRemaining()) {
                position += channel.write(zeros, position);
            }
        }
        channel.force(true);
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int read = channel.read(target, at);
            if (read <= 0) {
                throw new EOFException("Unexpected end of file " + path + " at position " + at + "; expected "
                        + target.remaining() + " more bytes");
            }
            at += read;
        }
    }

    @Override
    public void write(long position, ByteBuffer source) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
        if (!isDirect) {
            channel.force(false);
        }
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public int alignmentBytes() {
        return alignmentBytes;
    }

    @Override
    public String description() {
        return path + (isDirect ? " (direct I/O with O_DSYNC)" : " (page cache with fdatasync)");
    }

    @Override
    public String ioMode() {
        return isDirect ? "direct" : "buffered";
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            OPEN.remove(path, token);
        }
    }
}
