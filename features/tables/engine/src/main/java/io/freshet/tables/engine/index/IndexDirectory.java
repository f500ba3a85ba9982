// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories of key indexes: {@code ROOT/TABLE/RANDOM}. A process opens any database of the table whose lock is free, or creates another
 * one. Names are never reused and only the holder of a lock deletes files, so two processes never write to the same directory.
 */
final class IndexDirectory {
    static final Duration RETENTION = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(IndexDirectory.class);

    /** The root may have other content, which must not be deleted. */
    private static final Pattern NAME = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}(-draft)?");

    private static final String TEMPORARY_PREFIX = "freshet-keys-";

    /** A younger database may be about to be opened. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

    private final Path root;
    private final long reserveBytes;
    private final Clock clock;
    private final Randomness randomness;

    /** @param reserveBytes of the disk that indexes leave free */
    IndexDirectory(Path root, long reserveBytes, Clock clock, Randomness randomness) {
        this.root = root;
        this.reserveBytes = reserveBytes;
        this.clock = clock;
        this.randomness = randomness;
    }

    Path root() {
        return root;
    }

    /** Opens an existing database, and deletes those that are damaged. */
    Optional<IndexStore> open(String name, IndexMemory memory) {
        for (Path directory : list(root.resolve(name))) {
            try {
                return Optional.of(IndexStore.open(directory, memory, false));
            } catch (RocksDBException e) {
                if (isFull(e)) {
                    throw full(e);
                }
                if (delete(directory)) {
                    LOG.warn("Deleted the damaged key index {}: {}", directory, e.getMessage());
                }
            }
        }
        return Optional.empty();
    }

    IndexStore create(String name, IndexMemory memory) {
        Path directory = root.resolve(name).resolve(randomness.nextUuid().toString());
        try {
            createRoot();
            requireSpace();
            Files.createDirectories(directory);
            return IndexStore.open(directory, memory, true);
        } catch (IOException | RocksDBException e) {
            delete(directory);
            throw unusable(e);
        }
    }

    /** Keys are user data, and a temporary directory is shared with other users. */
    private void createRoot() throws IOException {
        if (Files.isDirectory(root)) {
            return;
        }
        Files.createDirectories(root);
        if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /** INVALID if the disk is almost full. The broker may need the rest. */
    void requireSpace() {
        if (Files.isDirectory(root) && root.toFile().getUsableSpace() < reserveBytes) {
            throw full(null);
        }
    }

    static boolean isFull(Exception e) {
        return (e instanceof RocksDBException rocks
                        && rocks.getStatus() != null
                        && rocks.getStatus().getSubCode() == Status.SubCode.NoSpace)
                || String.valueOf(e.getMessage()).contains("No space left");
    }

    private FreshetException full(@Nullable Exception cause) {
        String message = "The disk of the key index directory " + root + " is full; key indexes leave "
                + (reserveBytes >> 20)
                + " MiB free. Free some space or enlarge the disk, or move the table to another broker with "
                + "table.brokers. No data was lost";
        return cause == null
                ? new FreshetException(ErrorKind.INVALID, message)
                : new FreshetException(ErrorKind.INVALID, message, cause);
    }

    FreshetException unusable(Exception e) {
        return isFull(e)
                ? full(e)
                : new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "Cannot use the key index directory " + root + ": " + e
                                + ". Check the disk and the directory's permissions; its content can be deleted at any time",
                        e);
    }

    /** Postpones the expiration. */
    void touch(Path directory) {
        try {
            Files.setLastModifiedTime(directory, FileTime.fromMillis(clock.wallMs()));
        } catch (IOException e) {
            LOG.debug("Failed to set the time of {}", directory, e);
        }
    }

    /** Deletes the databases that are not open and were not used within {@link #RETENTION}. */
    void deleteExpired() {
        deleteUnused(root, clock.wallMs() - RETENTION.toMillis());
    }

    /** Returns an unused name for a root in {@code parent}, after deleting the databases that killed processes have left there. */
    static Path temporaryRoot(Path parent, Clock clock, Randomness randomness) {
        long limitMs = clock.wallMs() - ABANDONED_AFTER.toMillis();
        try (DirectoryStream<Path> roots = Files.newDirectoryStream(parent, TEMPORARY_PREFIX + "*")) {
            for (Path other : roots) {
                if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                        && other.toFile().lastModified() < limitMs) {
                    deleteUnused(other, limitMs);
                    deleteIfEmpty(other);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Cannot list {}", parent, e);
        }
        return parent.resolve(TEMPORARY_PREFIX + randomness.nextUuid());
    }

    private static void deleteUnused(Path root, long limitMs) {
        for (Path table : list(root)) {
            for (Path directory : list(table)) {
                if (directory.toFile().lastModified() < limitMs && delete(directory)) {
                    LOG.info("Deleted the unused key index {}", directory);
                }
            }
        }
    }

    /** Deletes a table's databases, except those that are open. */
    void delete(String name) {
        list(root.resolve(name)).forEach(IndexDirectory::delete);
    }

    /** Deletes all databases that are not open. */
    void deleteAll() {
        list(root).forEach(table -> list(table).forEach(IndexDirectory::delete));
        deleteIfEmpty(root);
    }

    /** Returns false if the database is open. */
    static boolean delete(Path directory) {
        RocksDB.loadLibrary();
        try (Options options = new Options()) {
            RocksDB.destroyDB(directory.toString(), options);
        } catch (RocksDBException e) {
            LOG.debug("Cannot delete the key index {}: {}", directory, e.getMessage());
            return false;
        }
        deleteIfEmpty(directory);
        deleteIfEmpty(Objects.requireNonNull(directory.getParent()));
        return true;
    }

    private static void deleteIfEmpty(Path directory) {
        try {
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            LOG.trace("Keeping {}", directory, e);
        }
    }

    /** The subdirectories, the most recently used first. */
    private static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
                    .filter(path ->
                            NAME.matcher(String.valueOf(path.getFileName())).matches())
                    .map(path -> Map.entry(path, -path.toFile().lastModified()))
                    .sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot list {}", directory, e);
            return List.of();
        }
    }
}
