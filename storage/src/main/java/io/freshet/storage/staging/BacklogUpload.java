// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StagedObject;
import io.freshet.objectstore.ChunkSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies staged objects to the object store, oldest first, and removes their entries. Each broker takes those that it has staged, and a share
 * of those whose broker has stopped. Several brokers may safely take the same one. Guarded by this object's lock.
 */
public final class BacklogUpload implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogUpload.class);
    private static final long TICK_MS = 250;
    private static final int MAX_PUTS = 8;
    private static final long MAX_HELD_BYTES = 2L * ChunkSource.HELD_PARTS * ChunkSource.MIN_PART_BYTES;
    private static final Backoff BACKOFF = new Backoff(500, 5_000);
    /** After this time, the entry of an unfinished write is removed. A broker that is still writing then begins again. */
    static final long ABANDONED_MS = 30_000;

    private static final long RETRY_MS = 1_000;
    static final long LOST_RETRY_MS = 30_000;

    private final StagingParts parts;
    private final Scheduler.Cancellable timer;
    /** The memory that each put in flight may hold, by object ID. */
    private final Map<Long, Long> inFlight = new HashMap<>();

    private final Deque<StagedObject> queue = new ArrayDeque<>();
    private final Map<StagedObject, Long> retryAtMs = new HashMap<>();
    /** The puts of uploads that have been staged meanwhile. Each holds its object in memory. */
    private int overduePuts;

    private int failures;
    private long probeAtMs;
    private @Nullable FreshetException storeFailure;
    private @Nullable FreshetException stagingFailure;
    private boolean hasBacklog;
    private boolean isClosed;

    public BacklogUpload(StagingParts parts) {
        this.parts = parts;
        this.timer = parts.scheduler().scheduleRepeatedly(TICK_MS, this::tick);
    }

    /** Whether uploads should be staged at once. The backlog then finds out when the store has recovered. */
    synchronized boolean isStoreFailing() {
        return overduePuts > 0 || (storeFailure != null && hasBacklog);
    }

    /** Why this broker cannot copy its backlog; empty if it can. */
    public synchronized Optional<String> storeFailure() {
        return storeFailure != null && hasBacklog
                ? Optional.of(String.valueOf(storeFailure.getMessage()))
                : Optional.of("the object store does not respond in time").filter(text -> overduePuts > 0);
    }

    /** Why the last object could not be staged; empty if it could, or if the store has accepted one since. */
    public synchronized Optional<FreshetException> stagingFailure() {
        return Optional.ofNullable(stagingFailure);
    }

    synchronized void onStoreResponse(@Nullable FreshetException failure) {
        storeFailure = failure;
        if (failure == null) {
            failures = 0;
            stagingFailure = null;
        } else {
            probeAtMs = parts.nowMs() + BACKOFF.delayMs(++failures);
        }
    }

    synchronized void onStaged(@Nullable FreshetException failure) {
        if (failure != null && stagingFailure == null && !isClosed) {
            LOG.warn("Failed to stage an upload that the object store has not accepted: {}", failure.getMessage());
        }
        stagingFailure = failure;
        if (failure == null && !hasBacklog) {
            hasBacklog = true;
            LOG.warn("Staging uploads on the disks of nodes, because the object store is slow or unavailable");
        }
    }

    /** Takes over the put of an object that has been staged meanwhile. */
    void adopt(long objectId, CompletableFuture<Void> put) {
        synchronized (this) {
            overduePuts++;
            inFlight.putIfAbsent(objectId, 0L);
        }
        put.whenComplete((done, error) -> {
                    synchronized (this) {
                        overduePuts--;
                    }
                })
                .thenCompose(done -> remove(objectId))
                .whenComplete((done, error) -> {
                    synchronized (this) {
                        inFlight.remove(objectId, 0L);
                    }
                });
    }

    /** The objects that this broker looks after. */
    List<StagedObject> own() {
        List<StagedObject> all = parts.catalog().all();
        if (all.isEmpty()) {
            return all;
        }
        Set<Integer> running = parts.replicas().nodes().writers().keySet();
        List<Integer> heirs = running.stream().sorted().toList();
        return all.stream()
                .filter(entry -> entry.brokerId() == parts.brokerId()
                        || (!heirs.isEmpty()
                                && !running.contains(entry.brokerId())
                                && heirs.get(Math.floorMod(entry.objectId(), heirs.size())) == parts.brokerId()))
                .toList();
    }

    private void tick() {
        List<StagedObject> own = own();
        List<StagedObject> abandoned = new ArrayList<>();
        synchronized (this) {
            long nowMs = parts.nowMs();
            boolean had = hasBacklog;
            hasBacklog = own.stream().anyMatch(entry -> entry.state() == StagedObject.State.WRITTEN);
            if (had && !hasBacklog) {
                LOG.info("This broker has no more staged objects to upload");
            }
            retryAtMs.keySet().removeIf(entry -> !isCurrent(entry));
            queue.clear();
            for (StagedObject entry : own) {
                if (entry.state() != StagedObject.State.WRITING) {
                    queue.add(entry);
                } else if (nowMs >= retryAtMs.computeIfAbsent(entry, first -> nowMs + ABANDONED_MS)) {
                    retryAtMs.remove(entry);
                    abandoned.add(entry);
                }
            }
        }
        abandoned.forEach(entry -> parts.catalog().swap(entry.objectId(), entry, null));
        advance();
    }

    private boolean isCurrent(StagedObject entry) {
        return parts.catalog().get(entry.objectId()).equals(Optional.of(entry));
    }

    private void advance() {
        for (StagedObject entry : take()) {
            RetryLoop.start(() -> upload(entry)).whenComplete((done, error) -> {
                if (error != null) {
                    LOG.debug("Failed to upload the staged object {}", entry.objectId(), error);
                }
                synchronized (this) {
                    inFlight.remove(entry.objectId());
                    retryAtMs.put(
                            entry,
                            parts.nowMs() + (entry.state() == StagedObject.State.LOST ? LOST_RETRY_MS : RETRY_MS));
                }
                parts.scheduler().schedule(0, this::advance);
            });
        }
    }

    private synchronized List<StagedObject> take() {
        long nowMs = parts.nowMs();
        List<StagedObject> taken = new ArrayList<>();
        while (!isClosed && !queue.isEmpty() && mayPut(queue.element(), nowMs)) {
            StagedObject entry = queue.remove();
            if (nowMs >= retryAtMs.getOrDefault(entry, nowMs)
                    && isCurrent(entry)
                    && inFlight.putIfAbsent(entry.objectId(), heldBytes(entry)) == null) {
                taken.add(entry);
            }
        }
        return taken;
    }

    private boolean mayPut(StagedObject entry, long nowMs) {
        if (storeFailure != null || overduePuts > 0) {
            // One put probes the store. It does not wait for the overdue ones, whose connections may be dead.
            return nowMs >= probeAtMs && inFlight.values().stream().allMatch(bytes -> bytes == 0);
        }
        return inFlight.size() < MAX_PUTS
                && inFlight.values().stream().mapToLong(Long::longValue).sum() + heldBytes(entry) <= MAX_HELD_BYTES;
    }

    private static long heldBytes(StagedObject entry) {
        return Math.min(entry.sizeBytes(), MAX_HELD_BYTES / 2);
    }

    private CompletableFuture<Boolean> upload(StagedObject entry) {
        long id = entry.objectId();
        List<Integer> nodes = entry.nodes().stream()
                .sorted(Comparator.comparing(node -> node != parts.brokerId()))
                .toList();
        return StagedCopy.transfer(parts, entry, nodes, copy -> put(id, copy))
                .thenCompose(isStored -> isStored ? remove(id) : withoutCopy(entry));
    }

    private CompletableFuture<Void> put(long objectId, StagedCopy copy) {
        return parts.bucket().putChunks(ObjectKeys.dataKey(objectId), copy).whenComplete((done, error) -> {
            if (!copy.hasFailed()) {
                onStoreResponse(error == null ? null : FreshetException.of(error));
            }
        });
    }

    private CompletableFuture<Boolean> remove(long objectId) {
        return parts.catalog().swap(objectId, parts.catalog().get(objectId).orElse(null), null);
    }

    /** The entry of a committed object remains, so that a disk that returns keeps its copy. */
    private CompletableFuture<Boolean> withoutCopy(StagedObject entry) {
        long id = entry.objectId();
        boolean wasLost = entry.state() == StagedObject.State.LOST;
        return parts.bucket().stat(ObjectKeys.dataKey(id)).thenCompose(stored -> {
            if (stored.filter(stat -> stat.sizeBytes() == entry.sizeBytes()).isPresent()) {
                return remove(id);
            }
            if (wasLost) {
                return parts.catalog()
                        .unknownObjects(List.of(id))
                        .thenCompose(
                                unknown -> unknown.isEmpty() ? CompletableFuture.completedFuture(false) : remove(id));
            }
            LOG.warn(
                    "None of the nodes {} has an intact copy of the staged object {}. Restart them with their disks,"
                            + " or run bin/freshet storage repair, which lists the affected records",
                    entry.nodes(),
                    ObjectKeys.dataKey(id));
            return parts.catalog().swap(id, entry, entry.with(StagedObject.State.LOST));
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timer.cancel();
    }
}
