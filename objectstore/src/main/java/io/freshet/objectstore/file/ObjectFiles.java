// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.objectstore.driver.Body;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Durable, atomic creation and removal of files below one root. A file is written and fsynced under {@code ~tmp} (no key
 * holds '~'), then linked or renamed to its place, and the directory is fsynced. Blocking; safe for use by many threads,
 * since every step that matters is one atomic call of the system.
 */
final class ObjectFiles {
    static final String TEMP_DIRECTORY = "~tmp";

    private static final Logger LOG = LoggerFactory.getLogger(ObjectFiles.class);
    private static final String NONCE_ATTRIBUTE = "freshet.nonce";
    private static final String DELETED_PREFIX = "deleted~";
    private static final int PLACE_ATTEMPTS = 100;

    private final Path root;
    private final Path temp;
    private final BodyWriter writer;
    /** Whether this process has seen the store's directories: from then on they are not made again if they vanish. */
    private volatile boolean isPrepared;

    ObjectFiles(Path root, BodyWriter writer) {
        this.root = root;
        this.writer = writer;
        this.temp = root.resolve(TEMP_DIRECTORY);
    }

    /**
     * Removes deleted objects, and temporary files last modified before {@code oldestMs}. It creates nothing, because a missing directory
     * may be an unmounted volume, which the caller can detect before the first write.
     */
    void prepare(long oldestMs) throws IOException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new FileSystemException(root.toString(), null, "Not a directory");
        }
        if (!Files.isDirectory(temp)) {
            return;
        }
        isPrepared = true;
        try (DirectoryStream<Path> strays = Files.newDirectoryStream(temp)) {
            for (Path stray : strays) {
                deleteIfStray(stray, oldestMs);
            }
        }
    }

    /** Other processes may be using the store, and this one may have only read access. */
    private static void deleteIfStray(Path file, long oldestMs) {
        try {
            if (file.getFileName().toString().startsWith(DELETED_PREFIX)
                    || Files.getLastModifiedTime(file).toMillis() < oldestMs) {
                Files.deleteIfExists(file);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("Another process has moved or deleted {}", file, e);
        } catch (IOException e) {
            LOG.warn("Failed to delete the temporary file {} ({}); delete it to free its space", file, e.toString());
        }
    }

    Path pathOf(String key) {
        return root.resolve(key);
    }

    /** Writes the object, replacing an older one. */
    void replace(Path target, Body body, String nonce, DiskThrottle.Steps steps) throws IOException {
        Path written = writeTemp(body, nonce, steps);
        try {
            place(target, () -> Files.move(written, target, StandardCopyOption.ATOMIC_MOVE));
        } finally {
            Files.deleteIfExists(written);
        }
        syncDirectories(List.of(parentOf(target)));
    }

    /** Writes the object if it does not exist, and returns whether it did so. Not paced, because the S3 WAL uses it. */
    boolean create(Path target, Body body, String nonce) throws IOException {
        if (Files.isDirectory(target)) {
            throw new FileSystemException(target.toString(), null, "Is a directory");
        }
        if (Files.exists(target)) {
            return false;
        }
        Path written = writeTemp(body, nonce, DiskThrottle.Steps.AT_ONCE);
        try {
            place(target, () -> Files.createLink(target, written));
        } catch (FileAlreadyExistsException e) {
            return false;
        } finally {
            Files.deleteIfExists(written);
        }
        syncDirectories(List.of(parentOf(target)));
        return true;
    }

    /** A volume that disappears at runtime must not be replaced by an empty directory that accepts writes. */
    private void createTemp() throws IOException {
        if (!isPrepared) {
            Files.createDirectories(temp);
            isPrepared = true;
        }
    }

    private Path writeTemp(Body body, String nonce, DiskThrottle.Steps steps) throws IOException {
        createTemp();
        Path written = temp.resolve(nonce);
        try (FileChannel channel = FileChannel.open(
                written, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writer.append(written, channel, body, steps);
            sign(written, nonce);
            channel.force(true);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(written);
            throw e;
        }
        return written;
    }

    /** Adds {@code body} to the temporary file of {@code nonce}, which is made if need be. */
    void append(Body body, String nonce, DiskThrottle.Steps steps) throws IOException {
        createTemp();
        Path written = temp.resolve(nonce);
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            writer.append(written, channel, body, steps);
        }
    }

    /** Makes the temporary file of {@code nonce} the object, replacing an older one. */
    void finish(Path target, String nonce) throws IOException {
        Path written = temp.resolve(nonce);
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.WRITE)) {
            sign(written, nonce);
            channel.force(true);
        }
        place(target, () -> Files.move(written, target, StandardCopyOption.ATOMIC_MOVE));
        syncDirectories(List.of(parentOf(target)));
    }

    /** Removes the temporary file of {@code nonce} if there is one; {@code setAside} is as for {@link #delete}. */
    void discard(String nonce, Consumer<Path> setAside) throws IOException {
        Path written = temp.resolve(nonce);
        if (!moveAsideIfLarge(written, setAside)) {
            Files.deleteIfExists(written);
        }
    }

    /** Runs {@code move}, again if a delete took away an empty directory that it needs. */
    private void place(Path target, Move move) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createDirectories(parentOf(target));
                move.run();
                return;
            } catch (FileAlreadyExistsException e) {
                throw e;
            } catch (NoSuchFileException e) {
                if (attempt == PLACE_ATTEMPTS) {
                    throw new IOException("the directory of " + target + " was repeatedly deleted during the write", e);
                }
            }
        }
    }

    private void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = parentOf(directory);
        if (!directory.equals(root)) {
            createDirectories(parent);
        }
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (Files.isRegularFile(directory)) {
                throw new FileSystemException(directory.toString(), null, "Not a directory");
            }
            if (!Files.isDirectory(directory)) {
                // made by another put and already removed, empty again, by a delete
                throw new NoSuchFileException(directory.toString());
            }
        }
        syncDirectory(parent);
    }

    /**
     * Removes the file, then those of its directories that are empty. Removing what is not there is no error.
     *
     * @param setAside receives the new path of a large file, whose space the caller must free
     */
    void delete(Path target, Consumer<Path> setAside) throws IOException {
        if (Files.isDirectory(target)) {
            return;
        }
        if (!moveAsideIfLarge(target, setAside) && !Files.deleteIfExists(target)) {
            return;
        }
        for (Path directory = parentOf(target); !directory.equals(root); directory = parentOf(directory)) {
            try {
                Files.delete(directory);
            } catch (DirectoryNotEmptyException | NoSuchFileException e) {
                return;
            }
        }
    }

    private boolean moveAsideIfLarge(Path target, Consumer<Path> setAside) {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(target, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (found.size() <= DeletedFiles.STEP_BYTES) {
                return false;
            }
            // No two files of a file system have the same inode number.
            Path aside = temp.resolve(DELETED_PREFIX + Files.getAttribute(target, "unix:ino") + "~"
                    + found.lastModifiedTime().toMillis());
            if (Files.exists(aside)) {
                return false; // another link to the same file, onto which a move would do nothing
            }
            Files.move(target, aside, StandardCopyOption.ATOMIC_MOVE);
            setAside.accept(aside);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot move {} aside; deleting it in place", target, e);
            return false;
        }
    }

    /** Makes what happened in {@code directories} durable. */
    void syncDirectories(Collection<Path> directories) throws IOException {
        for (Path directory : directories) {
            syncNearest(directory);
        }
    }

    /** Syncs {@code directory} or, if it was empty and is gone, the ancestor that records its removal. Returns which one. */
    Path syncNearest(Path directory) throws IOException {
        try {
            syncDirectory(directory);
            return directory;
        } catch (NoSuchFileException e) {
            if (directory.equals(root)) {
                throw e;
            }
            return syncNearest(parentOf(directory));
        }
    }

    private static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    static Path parentOf(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalStateException(path + " has no parent directory");
        }
        return parent;
    }

    /** Keeps the nonce in an extended attribute, where the file system has them. */
    private static void sign(Path file, String nonce) {
        UserDefinedFileAttributeView view = Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
        try {
            if (view != null) {
                view.write(NONCE_ATTRIBUTE, StandardCharsets.US_ASCII.encode(nonce));
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug(
                    "{} does not support extended attributes; the outcome of a write whose response is lost"
                            + " cannot be determined",
                    file,
                    e);
        }
    }

    /** The nonce of the file at {@code target}; empty if it bears none. */
    Optional<String> nonceOf(Path target) throws IOException {
        UserDefinedFileAttributeView view = Files.getFileAttributeView(target, UserDefinedFileAttributeView.class);
        try {
            if (view == null || !view.list().contains(NONCE_ATTRIBUTE)) {
                return Optional.empty();
            }
            byte[] bytes = new byte[view.size(NONCE_ATTRIBUTE)];
            int length = view.read(NONCE_ATTRIBUTE, ByteBuffer.wrap(bytes));
            return Optional.of(new String(Arrays.copyOf(bytes, length), StandardCharsets.US_ASCII));
        } catch (UnsupportedOperationException e) {
            return Optional.empty();
        }
    }

    /** One step that puts a file in its place. */
    private interface Move {
        void run() throws IOException;
    }
}
