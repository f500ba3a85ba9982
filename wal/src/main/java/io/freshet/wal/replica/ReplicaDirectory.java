// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A directory, which is created with its first file. Reads use the page cache, so a takeover benefits from read-ahead. */
public final class ReplicaDirectory implements ReplicaDisk {
    /** The JDK copies each read through a direct buffer of its size, and keeps that buffer. */
    private static final int MAX_READ_BYTES = 1 << 20;

    /** A sync after a write that extends a file also commits the file system's metadata, so small writes extend it by this much. */
    static final int EXTENSION_BYTES = 256 << 10;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(EXTENSION_BYTES);

    private final Path path;
    private final DirectWriter directWriter = new DirectWriter();

    public ReplicaDirectory(Path path) {
        this.path = path;
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(path.resolve(name));
    }

    @Override
    public File open(String name) throws IOException {
        if (!exists(name)) {
            create(path.toAbsolutePath());
            Files.createFile(path.resolve(name));
            sync(path);
        }
        return new OpenFile(path.resolve(name));
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            Files.createDirectories(directory);
            sync(parent);
        }
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel handle = FileChannel.open(directory, StandardOpenOption.READ)) {
            handle.force(true);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE);
        sync(path);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path.resolve(name));
    }

    @Override
    public long freeBytes() {
        return path.toFile().getUsableSpace();
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private final class OpenFile implements File {
        private final Path file;
        private final FileChannel channel;
        private @Nullable FileChannel direct;

        /** A lower bound of the file's size. */
        private long knownBytes;

        OpenFile(Path file) throws IOException {
            this.file = file;
            this.channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        }

        @Override
        public long sizeBytes() throws IOException {
            return channel.size();
        }

        @Override
        public ByteBuffer read(long position, int sizeBytes) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
            do {
                bytes.limit(bytes.position() + Math.min(MAX_READ_BYTES, sizeBytes - bytes.position()));
            } while (bytes.hasRemaining() && channel.read(bytes, position + bytes.position()) > 0);
            return bytes.flip();
        }

        @Override
        public void write(long position, List<ByteBuffer> parts) throws IOException {
            ByteBuffer[] all = parts.toArray(new ByteBuffer[0]);
            channel.position(position);
            for (int i = 0; i < all.length; i++) {
                while (all[i].hasRemaining()) {
                    channel.write(all, i, all.length - i);
                }
            }
        }

        @Override
        public void writeUncached(long position, List<ByteBuffer> parts) throws IOException {
            direct = direct == null ? directWriter.open(file) : direct;
            List<ByteBuffer> all = withExtension(position, parts);
            if (direct == null) {
                write(position, all);
            } else {
                directWriter.write(direct, position, all);
            }
        }

        private List<ByteBuffer> withExtension(long position, List<ByteBuffer> parts) throws IOException {
            long end = position;
            for (ByteBuffer part : parts) {
                end += part.remaining();
            }
            if (end - position > EXTENSION_BYTES / 8 || end <= knownBytes) {
                return parts;
            }
            knownBytes = channel.size();
            if (end <= knownBytes) {
                return parts;
            }
            List<ByteBuffer> extended = new ArrayList<>(parts);
            extended.add(ZEROS.duplicate());
            return extended;
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                if (direct != null) {
                    direct.close();
                }
            }
        }
    }
}
