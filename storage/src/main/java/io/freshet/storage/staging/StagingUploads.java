// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import io.freshet.storage.UploadTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the objects of uploads to the object store, and stages them if the store fails or does not respond in time. */
public final class StagingUploads implements UploadTarget, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StagingUploads.class);
    /** Counts from the last put that succeeded, so a store that is merely saturated slows the producers down instead. */
    static final long STORE_TIMEOUT_MS = 2_000;
    /** Leaves time for staging and the commit while a handover has parked its partitions. */
    static final long URGENT_MS = 400;

    private static final long BYTES_PER_MS = 32 << 10;
    /** Staging writes the object to three disks, which is not worthwhile for a busy store while nothing waits. */
    private static final long SLOWEST_BYTES_PER_MS = 4 << 10;

    private static final long POLL_MS = 100;
    private static final Backoff BACKOFF = new Backoff(200, 2_000);

    private final StagingParts parts;
    private final BacklogUpload backlog;
    private final Set<CompletableFuture<Void>> unfinished = ConcurrentHashMap.newKeySet();
    private volatile long succeededAtMs;

    public StagingUploads(StagingParts parts, BacklogUpload backlog) {
        this.parts = parts;
        this.backlog = backlog;
        this.succeededAtMs = parts.nowMs();
    }

    @Override
    public boolean survivesOutages() {
        return parts.catalog().isEnabled();
    }

    @Override
    public Put put(long objectId, List<ByteBuffer> body, Supplier<Waiter> waiter) {
        if (!survivesOutages()) {
            return UploadTarget.of(parts.bucket()).put(objectId, body, waiter);
        }
        Attempt attempt = new Attempt(objectId, body, waiter);
        unfinished.add(attempt.durable);
        attempt.durable.whenComplete((done, error) -> unfinished.remove(attempt.durable));
        attempt.start();
        return new Put(attempt.durable, attempt.released);
    }

    /** Fails the puts in progress, so that their bodies are released although the scheduler no longer runs. */
    @Override
    public void close() {
        unfinished.forEach(put ->
                put.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "The broker is stopping")));
    }

    /** Runs one put to the store and any number of staged writes, and fails when the put and a staged write have both failed. */
    private final class Attempt {
        final CompletableFuture<Void> durable = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        private final long objectId;
        private final List<ByteBuffer> body;
        private final Supplier<Waiter> waiter;
        private final long beganMs = parts.nowMs();
        /** The put, the staged writes, and the attempt itself, as long as they use the body. */
        private final AtomicInteger users = new AtomicInteger(1);

        private volatile @Nullable CompletableFuture<Void> put;
        private volatile @Nullable FreshetException putFailure;

        Attempt(long objectId, List<ByteBuffer> body, Supplier<Waiter> waiter) {
            this.objectId = objectId;
            this.body = body;
            this.waiter = waiter;
            durable.whenComplete((done, error) -> release());
        }

        void start() {
            if (backlog.isStoreFailing()) {
                stage(1);
            } else {
                startPut();
                watch();
            }
        }

        /** Fails if the attempt has ended, and its body may be gone. */
        private boolean retain() {
            return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        private void release() {
            if (users.decrementAndGet() == 0) {
                released.complete(null);
            }
        }

        private void startPut() {
            if (!retain()) {
                return;
            }
            CompletableFuture<Void> started =
                    RetryLoop.start(() -> parts.bucket().put(ObjectKeys.dataKey(objectId), body));
            put = started;
            started.whenComplete((done, error) -> {
                if (error == null) {
                    succeededAtMs = parts.nowMs();
                    backlog.onStoreResponse(null);
                    durable.complete(null);
                } else {
                    putFailure = FreshetException.of(error);
                    backlog.onStoreResponse(putFailure);
                }
                release();
            });
        }

        private void watch() {
            if (durable.isDone()) {
                return;
            }
            Waiter present = waiter.get();
            long bytesPerMs = present == Waiter.NONE ? SLOWEST_BYTES_PER_MS : BYTES_PER_MS;
            long nowMs = parts.nowMs() - ChunkSource.sizeBytes(body) / bytesPerMs;
            if (putFailure != null
                    || backlog.isStoreFailing()
                    || nowMs - Math.max(beganMs, succeededAtMs) >= STORE_TIMEOUT_MS
                    || (nowMs - beganMs >= URGENT_MS && present == Waiter.HANDOVER)) {
                stage(1);
            } else {
                parts.scheduler().schedule(POLL_MS, this::watch);
            }
        }

        private void stage(int number) {
            if (durable.isDone() || !retain()) {
                return;
            }
            Put write = new StagedWrite(parts, objectId, body).start();
            write.released().whenComplete((done, error) -> release());
            write.durable().whenComplete((done, error) -> {
                backlog.onStaged(error == null ? null : FreshetException.of(error));
                if (error != null) {
                    retry(number, FreshetException.of(error));
                    return;
                }
                CompletableFuture<Void> overdue = put;
                if (overdue != null) {
                    backlog.adopt(objectId, overdue);
                }
                durable.complete(null);
            });
        }

        private void retry(int failures, FreshetException cause) {
            LOG.debug("Failed to stage object {}", objectId, cause);
            FreshetException failed = putFailure;
            if (failed != null) {
                durable.completeExceptionally(
                        new FreshetException(failed.kind(), failed.getMessage() + ". " + cause.getMessage(), failed));
                return;
            }
            if (put == null) {
                startPut();
            }
            parts.scheduler().schedule(BACKOFF.delayMs(failures), () -> stage(failures + 1));
        }
    }
}
