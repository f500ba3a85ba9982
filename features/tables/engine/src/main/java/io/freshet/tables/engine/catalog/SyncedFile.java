// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.RuntimeIOException;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

/**
 * A new file that is on the disk, with its name, once it is closed. The catalog's entry is synced too, so without this a power
 * failure could leave a table that counts offsets whose rows are gone.
 */
record SyncedFile(String location, Path path) implements OutputFile {
    @Override
    public PositionOutputStream create() {
        return open(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    @Override
    public PositionOutputStream createOrOverwrite() {
        return open(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    @Override
    public InputFile toInputFile() {
        return NamedInput.of(location, path.toFile());
    }

    private PositionOutputStream open(OpenOption... options) {
        Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
        try {
            Files.createDirectories(directory);
            return new Stream(FileChannel.open(path, options), directory);
        } catch (FileAlreadyExistsException e) {
            throw new AlreadyExistsException(e, "File already exists: %s", path);
        } catch (IOException e) {
            throw new RuntimeIOException(e, "Cannot write %s", path);
        }
    }

    /** Syncs when it is closed. */
    private static final class Stream extends PositionOutputStream {
        private final FileChannel channel;
        private final OutputStream bytes;
        private final Path directory;
        private long position;

        Stream(FileChannel channel, Path directory) {
            this.channel = channel;
            this.directory = directory;
            bytes = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        }

        @Override
        public long getPos() {
            return position;
        }

        @Override
        public void write(int value) throws IOException {
            bytes.write(value);
            position++;
        }

        @Override
        public void write(byte[] from, int start, int length) throws IOException {
            bytes.write(from, start, length);
            position += length;
        }

        @Override
        public void flush() throws IOException {
            bytes.flush();
        }

        @Override
        public void close() throws IOException {
            if (!channel.isOpen()) {
                return;
            }
            try (channel) {
                bytes.flush();
                channel.force(true);
            }
            syncName();
        }

        private void syncName() throws IOException {
            // Only Unix-like systems can open directories. Elsewhere, file names are durable without this.
            if (File.separatorChar == '/') {
                try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
                    names.force(true);
                }
            }
        }
    }
}
