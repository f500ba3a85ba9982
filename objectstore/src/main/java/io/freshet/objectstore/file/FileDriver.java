// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Stores objects as files under one directory: key {@code a/b} is the file {@code a/b}. Creation is atomic across processes on the same
 * file system. Files are kept open, so after another process replaces an object, reads may return the old content until the next
 * {@link #stat} of its key. Blocking work runs on the store's own bounded pools. Reads, uploads and chunked writes have one pool each, so
 * that neither heavy reads nor paced writes delay the slots of an S3 WAL. Calls fail with THROTTLED when a queue is full.
 */
public final class FileDriver implements StoreDriver {
    private static final int QUEUE_LENGTH = 4096;
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long STRAY_AGE_MS = Duration.ofHours(1).toMillis();
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Path root;
    private final ObjectFiles files;
    private final OpenFiles openFiles;
    private final ExecutorService readPool;
    private final ExecutorService uploadPool;
    private final ExecutorService chunkPool;
    private final ExecutorService pool;
    private final ExecutorService freeingThread;
    private final DiskThrottle pace;
    private final DeletedFiles deletedFiles;

    private FileDriver(Path root, ObjectFiles files, DirectIo directIo, FileSettings settings, Clock clock) {
        this.root = root;
        this.files = files;
        this.openFiles = new OpenFiles(settings.openFiles(), directIo);
        this.readPool = Threads.pool("freshet-file-read", settings.readThreads(), QUEUE_LENGTH);
        this.uploadPool = Threads.pool("freshet-file-upload", settings.threads(), QUEUE_LENGTH);
        this.chunkPool = Threads.pool("freshet-file-piece", settings.threads(), QUEUE_LENGTH);
        this.pool = Threads.pool("freshet-file-store", settings.threads(), QUEUE_LENGTH);
        this.freeingThread = Threads.pool("freshet-file-free", 1, QUEUE_LENGTH);
        this.pace = new DiskThrottle(clock, LockSupport::parkNanos, settings.pace());
        this.deletedFiles = new DeletedFiles(pace.background(), clock, root.toFile()::getUsableSpace, freeingThread);
        if (!settings.pace()) {
            deletedFiles.hurry();
        }
    }

    /** Opens the store and removes temporary files that a crash left; its directory is made by the first write. Blocking. */
    public static FileDriver open(FileSettings settings, Clock clock) {
        Path root = settings.root().toAbsolutePath().normalize();
        DirectIo directIo = new DirectIo(settings.direct());
        ObjectFiles files = new ObjectFiles(root, new BodyWriter(directIo));
        try {
            files.prepare(clock.wallMs() - STRAY_AGE_MS);
        } catch (IOException e) {
            throw FileErrors.of("opening", "", root, e);
        }
        return new FileDriver(root, files, directIo, settings, clock);
    }

    @Override
    public CompletableFuture<Void> put(String key, Body body, String nonce) {
        return run(uploadPool, "put", key, () -> {
            Path target = files.pathOf(key);
            try (DiskThrottle.Upload upload = pace.upload()) {
                files.replace(target, body, nonce, upload);
            }
            openFiles.invalidate(target);
            return null;
        });
    }

    @Override
    public boolean streamsChunks() {
        return true;
    }

    @Override
    public CompletableFuture<Void> putChunks(String key, ChunkSource source, String nonce) {
        return appendFrom(key, source, nonce)
                .thenCompose(nothing -> run("put", key, () -> {
                    Path target = files.pathOf(key);
                    files.finish(target, nonce);
                    openFiles.invalidate(target);
                    return (Void) null;
                }))
                .handle((nothing, error) ->
                        error == null ? CompletableFuture.<Void>completedFuture(null) : discard(key, nonce, error))
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Void> appendFrom(String key, ChunkSource source, String nonce) {
        return source.next()
                .thenCompose(chunk -> run(chunkPool, "put", key, () -> {
                    files.append(Body.of(chunk), nonce, pace.background());
                    return ChunkSource.sizeBytes(chunk) == 0;
                }))
                .thenCompose(isEnd -> isEnd ? CompletableFuture.completedFuture(null) : appendFrom(key, source, nonce));
    }

    private CompletableFuture<Void> discard(String key, String nonce, Throwable error) {
        return run("put", key, () -> {
                    files.discard(nonce, deletedFiles::free);
                    return (Void) null;
                })
                .handle((nothing, second) -> {
                    throw FreshetException.of(error);
                });
    }

    @Override
    public CompletableFuture<PutOutcome> create(String key, Body body, String nonce) {
        return run("put-if-absent", key, () -> {
            boolean created = files.create(files.pathOf(key), body, nonce);
            return created ? PutOutcome.CREATED : PutOutcome.ALREADY_EXISTS;
        });
    }

    @Override
    public CompletableFuture<Author> authorOf(String key, String nonce) {
        return run("writer lookup", key, () -> {
            Path path = files.pathOf(key);
            if (!Files.isRegularFile(path)) {
                return Author.NO_OBJECT;
            }
            return files.nonceOf(path)
                    .map(found -> found.equals(nonce) ? Author.SAME_NONCE : Author.OTHER_NONCE)
                    .orElse(Author.UNSIGNED);
        });
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return run(readPool, "read", key, () -> {
            int start = target.position();
            int limit = target.limit();
            try {
                readOpenFile(key, position, target);
            } catch (FreshetException tooShort) {
                // A deleted file is truncated even while it is open here, so reopen it to get its current state.
                openFiles.invalidate(files.pathOf(key));
                readOpenFile(key, position, target.limit(limit).position(start));
            }
            return null;
        });
    }

    private void readOpenFile(String key, long position, ByteBuffer target) throws IOException {
        OpenFiles.Lease lease = openFiles.acquire(files.pathOf(key));
        try {
            fill(lease, key, position, target);
        } finally {
            openFiles.release(lease);
        }
    }

    private void fill(OpenFiles.Lease file, String key, long position, ByteBuffer target) throws IOException {
        long at = position;
        int wanted = target.remaining();
        int limit = target.limit();
        while (target.position() < limit) {
            if (!target.isDirect()) {
                // The JDK keeps a direct copy buffer per thread as large as the largest heap read; bound it.
                target.limit(Math.min(limit, target.position() + CHUNK_BYTES));
            }
            int count = file.read(target, at);
            if (count < 0) {
                throw new FreshetException(
                        ErrorKind.CORRUPT,
                        "Object '" + key + "' in " + describe() + " has " + file.sizeBytes() + " bytes, but " + wanted
                                + " bytes at position " + position
                                + " were requested; check the metadata that refers to this range");
            }
            at += count;
        }
        target.limit(limit);
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return run("stat", key, () -> {
            openFiles.invalidate(files.pathOf(key));
            try {
                BasicFileAttributes found = Files.readAttributes(files.pathOf(key), BasicFileAttributes.class);
                return found.isRegularFile()
                        ? Optional.of(new ObjectStat(
                                key, found.size(), found.lastModifiedTime().toMillis()))
                        : Optional.empty();
            } catch (NoSuchFileException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return run(
                "list",
                prefix,
                () -> StoreDriver.page(new KeyWalk(prefix, startAfter, maxKeys + 1).from(root), maxKeys));
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return run("delete", keys.isEmpty() ? "" : keys.iterator().next(), () -> {
            Map<String, String> failed = new HashMap<>();
            List<Path> setAside = new ArrayList<>();
            Set<Path> touched = new HashSet<>();
            for (String key : keys) {
                Path path = files.pathOf(key);
                try {
                    files.delete(path, setAside::add);
                    touched.add(ObjectFiles.parentOf(path));
                } catch (IOException e) {
                    failed.put(
                            key,
                            String.valueOf(FileErrors.of("delete", key, root, e).getMessage()));
                }
                openFiles.invalidate(path);
            }
            files.syncDirectories(touched);
            setAside.forEach(deletedFiles::free);
            return new DeleteOutcome(failed);
        });
    }

    private <T> CompletableFuture<T> run(String op, String key, Callable<T> work) {
        return run(pool, op, key, work);
    }

    private <T> CompletableFuture<T> run(ExecutorService executor, String op, String key, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> complete(result, op, key, work));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new FreshetException(
                    executor.isShutdown() ? ErrorKind.INVALID : ErrorKind.THROTTLED,
                    "File store " + root + " rejected the " + op + " of '" + key + "': "
                            + (executor.isShutdown()
                                    ? "it is closed"
                                    : QUEUE_LENGTH + " requests are already queued; retry later"),
                    e));
        }
        return result;
    }

    private <T> void complete(CompletableFuture<T> result, String op, String key, Callable<T> work) {
        T value;
        try {
            value = work.call();
        } catch (IOException e) {
            result.completeExceptionally(FileErrors.of(op, key, root, e));
            return;
        } catch (Exception e) {
            result.completeExceptionally(FreshetException.of(e));
            return;
        }
        result.complete(value);
    }

    @Override
    public String describe() {
        return "file://" + root;
    }

    @Override
    public void close() {
        Threads.stop(readPool, STOP_TIMEOUT);
        Threads.stop(uploadPool, STOP_TIMEOUT);
        Threads.stop(chunkPool, STOP_TIMEOUT);
        Threads.stop(pool, STOP_TIMEOUT);
        deletedFiles.hurry();
        Threads.stop(freeingThread, STOP_TIMEOUT);
        openFiles.close();
    }
}
