// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replica on this node's disk, which the first request opens. Requests run on one thread. The puts that arrive during a write share the
 * next sync, and other requests follow it. Fence checks and the status do not wait for a slow disk. A disk error fails only requests: puts
 * are then rejected until {@link #status} finds that the disk works.
 */
public final class LocalReplica implements Replica {
    public static final int FILE_BYTES = 16 << 20;
    static final int MAX_GROUP_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);
    /** What a request counts besides its body, so that their number is bounded too. */
    private static final int REQUEST_BYTES = 4096;

    /** A disk that has delayed a check for this long counts as hung instead of slow. */
    private static final long HUNG_NS = TimeUnit.SECONDS.toNanos(5);

    private final Parts parts;
    private final SerialTasks tasks;
    private final DiskLoad load;
    private final AtomicLong queuedBytes = new AtomicLong();
    private final List<SlotFile.Slot> group = new ArrayList<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    private final Queue<Runnable> afterSync = new ArrayDeque<>();
    private long groupBytes;
    private boolean isClosed;
    private volatile @Nullable Incarnation incarnation;
    private volatile @Nullable FreshetException failure;
    private volatile @Nullable Check lastCheck;
    private volatile @Nullable String checkedMark;
    private volatile boolean isBusy;
    private volatile long diskBytes;
    private volatile boolean isLeaving;
    private volatile boolean isIndispensable;
    private volatile @Nullable StagingDisk staging;

    /**
     * @param executor may block, and must not reject tasks
     * @param maxQueuedBytes further requests are rejected while this much waits for the disk
     * @param fileBytes the size at which a file is full
     */
    public record Parts(
            ReplicaDisk disk,
            String rack,
            Executor executor,
            Clock clock,
            Randomness randomness,
            long maxQueuedBytes,
            int fileBytes) {}

    /** @param mark completes when the disk has been found to know it and to accept writes */
    private record Check(CompletableFuture<String> mark, long beganAtNs) {}

    /** Runs on the replica's thread. */
    interface Operation<T> {
        T run(Incarnation open) throws IOException;
    }

    public LocalReplica(Parts parts) {
        this.parts = parts;
        this.tasks = new SerialTasks(parts.executor);
        this.load = new DiskLoad(parts.clock);
        tasks.setRound(() -> {
            commit();
            isBusy = false;
        });
    }

    /** Begins the recovery if the disk has been used. Blocks briefly. */
    public void start() {
        if (Incarnation.hasUsed(parts.disk)) {
            status();
        }
    }

    @Override
    public CompletableFuture<Status> status() {
        boolean wouldWait = isBusy || queuedBytes.get() > 0;
        Check check = pendingCheck();
        return (wouldWait ? withoutWaiting(check) : check.mark)
                .thenApply(mark -> new Status(mark, parts.rack, load.shortage().isPresent(), isLeaving));
    }

    private Check pendingCheck() {
        Check check = lastCheck;
        if (check == null || check.mark.isDone()) {
            check = new Check(check(), parts.clock.nanoTime());
            lastCheck = check;
        }
        return check;
    }

    /** The outcome of the previous check, because fence checks follow this response on their connection. */
    private CompletableFuture<String> withoutWaiting(Check pending) {
        String mark = checkedMark;
        FreshetException failed = failure;
        if (mark == null || pending.mark.isDone()) {
            return pending.mark;
        }
        if (failed == null && parts.clock.nanoTime() - pending.beganAtNs >= HUNG_NS) {
            failed = new FreshetException(
                    ErrorKind.UNAVAILABLE, "The disk of the WAL replica " + parts.disk + " does not respond; check it");
        }
        return failed == null ? CompletableFuture.completedFuture(mark) : CompletableFuture.failedFuture(failed);
    }

    private CompletableFuture<String> check() {
        return submit(open -> {
            if (open.hasLostFiles()) {
                LOG.warn("Files of the WAL replica {} were deleted; reopening it", parts.disk);
                if (Incarnation.hasUsed(parts.disk)) {
                    open.history().write(); // lists the deleted files, so that the recovery misses them
                }
                release();
            }
            open().history().flush(); // the disk must know a mark before an owner does
            if (failure != null) {
                open().append(List.of());
                failure = null;
                LOG.info("The WAL replica {} accepts writes again", parts.disk);
            }
            checkedMark = open().mark();
            return open().mark();
        });
    }

    @Override
    public CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body) {
        int sizeBytes = 0;
        for (ByteBuffer part : body) {
            sizeBytes += part.remaining();
        }
        SlotFile.Slot added = new SlotFile.Slot(wal, slot, body, sizeBytes);
        return enqueue(sizeBytes, result -> {
            FreshetException failed = failure;
            if (failed != null) {
                throw failed;
            }
            open().requireWritable(wal);
            group.add(added);
            waiting.add(result);
            groupBytes += added.sizeBytes();
            if (groupBytes >= MAX_GROUP_BYTES) {
                commit();
            }
        });
    }

    @Override
    public CompletableFuture<Void> checkFence(Key wal) {
        return RetryLoop.start(() -> {
            Incarnation open = incarnation;
            if (open == null) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "The node is starting or shutting down");
            }
            open.requireWritable(wal);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body) {
        int sizeBytes = body.stream().mapToInt(ByteBuffer::remaining).sum();
        return submit(open -> {
                    open.copy(new SlotFile.Slot(wal, slot, body, sizeBytes));
                    return true;
                })
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Contents> list(Key wal, boolean fences) {
        return submit(open -> open.list(wal, fences));
    }

    @Override
    public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
        return submit(open -> open.read(wal, slot));
    }

    /** Serves the node's staged objects to those who reach this replica. */
    public void attach(StagingDisk disk) {
        staging = disk;
    }

    @Override
    public StagingDisk staging() {
        StagingDisk attached = staging;
        return attached == null ? Replica.super.staging() : attached;
    }

    /** The operation sees the outcome of all earlier puts. Later puts may precede it, so that it causes no additional sync. */
    <T> CompletableFuture<T> submit(Operation<T> operation) {
        Request<T> request = result -> {
            Incarnation open = open();
            result.complete(operation.run(open));
            diskBytes = (long) open.files().size() * parts.fileBytes;
        };
        return enqueue(0, result -> {
            if (group.isEmpty()) {
                request.run(result);
            } else {
                afterSync.add(() -> run(request, result));
            }
        });
    }

    private interface Request<T> {
        void run(CompletableFuture<T> result) throws IOException;
    }

    private <T> CompletableFuture<T> enqueue(long bodyBytes, Request<T> request) {
        // Puts leave room for the requests of a takeover.
        if (queuedBytes.get() >= (bodyBytes > 0 ? 1 : 2) * parts.maxQueuedBytes) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.THROTTLED, "The disk of the WAL replica " + parts.disk + " is too slow"));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        queuedBytes.addAndGet(bodyBytes + REQUEST_BYTES);
        tasks.execute(() -> {
            isBusy = true;
            queuedBytes.addAndGet(-bodyBytes - REQUEST_BYTES);
            run(request, result);
        });
        return result;
    }

    private <T> void run(Request<T> request, CompletableFuture<T> result) {
        try {
            request.run(result);
        } catch (FreshetException e) {
            result.completeExceptionally(e);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            result.completeExceptionally(failed(e));
        }
    }

    private Incarnation open() throws IOException {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The node is shutting down");
        }
        Incarnation open = incarnation;
        if (open == null) {
            open = Incarnation.recover(parts);
            incarnation = open;
            LOG.info("Opened the WAL replica {} with mark {}", parts.disk, open.mark());
        }
        return open;
    }

    private void commit() {
        if (group.isEmpty()) {
            return;
        }
        try {
            long startNs = parts.clock.nanoTime();
            open().append(group);
            load.synced(groupBytes, parts.clock.nanoTime() - startNs);
            waiting.forEach(result -> result.complete(null));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            FreshetException cause = failed(e);
            waiting.forEach(result -> result.completeExceptionally(cause));
        } finally {
            group.clear();
            waiting.clear();
            groupBytes = 0;
        }
        while (!afterSync.isEmpty()) {
            afterSync.remove().run();
        }
    }

    private FreshetException failed(Throwable error) {
        FreshetException cause = new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The WAL replica " + parts.disk + " has failed (" + error
                        + "). Free space on its disk or repair it; writes resume automatically",
                error);
        if (failure == null) {
            LOG.warn("{}", cause.getMessage());
        }
        failure = cause;
        return cause;
    }

    /** Asks the owners to use other replicas. Puts still succeed. */
    public void leave() {
        isLeaving = true;
    }

    public boolean isLeaving() {
        return isLeaving;
    }

    /** The node leaves, but too few others stay for its disk to be discarded. */
    public void markIndispensable() {
        isIndispensable = true;
    }

    /** Whether the disk must not receive staged objects, because it may be discarded after the shutdown. */
    public boolean rejectsStaging() {
        return isLeaving && !isIndispensable;
    }

    /** Whether the disk may hold slots, even if the replica is not open yet. Blocks briefly. */
    public boolean wasUsed() {
        return Incarnation.hasUsed(parts.disk) || incarnation != null || failure != null;
    }

    /** The current mark; empty until the replica is open. */
    public Optional<String> mark() {
        return Optional.ofNullable(incarnation).map(Incarnation::mark);
    }

    public boolean hasFailed() {
        return failure != null;
    }

    public DiskLoad load() {
        return load;
    }

    /** The approximate size of its files. */
    public long diskBytes() {
        return diskBytes;
    }

    private void release() {
        Optional.ofNullable(incarnation).ifPresent(Incarnation::close);
        incarnation = null;
        checkedMark = null;
    }

    /** Closes the files after the requests so far. */
    public void close() {
        tasks.execute(() -> {
            commit();
            isClosed = true;
            release();
        });
    }
}
