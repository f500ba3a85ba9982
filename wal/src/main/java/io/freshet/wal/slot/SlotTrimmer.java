// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the start of the log: records it in the quorum, completes the trim, and then deletes slots. One round of quorum commands is in
 * flight at a time; requests that arrive meanwhile are merged into the next. Used by the lane only; the volatile fields may be read from
 * any thread.
 */
public final class SlotTrimmer {
    private static final Logger LOG = LoggerFactory.getLogger(SlotTrimmer.class);

    private final WalRegistry registry;
    private final LaneRetries retries;
    private final SlotTargets targets;
    private final Consumer<FreshetException> onFenced;
    private final WalKey own;
    private final NavigableMap<Long, Long> sizesBySlot = new ConcurrentSkipListMap<>();
    private final List<Request> waiting = new ArrayList<>();
    private boolean isTrimming;
    private long targetLsn;
    private volatile long startLsn;
    private volatile long endLsn;
    private final AtomicLong usedBytes = new AtomicLong();
    private @Nullable FreshetException failure;

    private record Request(long lsn, CompletableFuture<Void> done) {}

    /**
     * @param own the WAL that the lane writes
     * @param onFenced called when the quorum rejects this registration
     */
    public SlotTrimmer(
            WalRegistry registry,
            LaneRetries retries,
            SlotTargets targets,
            WalKey own,
            Consumer<FreshetException> onFenced) {
        this.registry = registry;
        this.retries = retries;
        this.targets = targets;
        this.own = own;
        this.onFenced = onFenced;
    }

    /** A slot of ours was acknowledged. */
    void acknowledged(long lsn, long sizeBytes) {
        sizesBySlot.put(lsn, sizeBytes);
        usedBytes.addAndGet(sizeBytes);
        endLsn = lsn + 1;
    }

    public CompletableFuture<Void> trim(long lsn) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (lsn > endLsn) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID, "The S3 WAL ends at LSN " + endLsn + " and cannot be trimmed to " + lsn));
        }
        if (lsn <= startLsn) {
            return CompletableFuture.completedFuture(null);
        }
        Request request = new Request(lsn, new CompletableFuture<>());
        waiting.add(request);
        targetLsn = Math.max(targetLsn, lsn);
        pump();
        return request.done;
    }

    private void pump() {
        if (isTrimming || targetLsn <= startLsn || failure != null) {
            return;
        }
        isTrimming = true;
        long lsn = targetLsn;
        retries.repeat(Integer.MAX_VALUE, () -> registry.trim(own.brokerId(), own.brokerEpoch(), lsn))
                .whenComplete((done, error) -> {
                    isTrimming = false;
                    if (error == null) {
                        targets.delete(own, startLsn, lsn);
                        moved(lsn);
                        pump();
                    } else {
                        rejected(FreshetException.of(error));
                    }
                });
    }

    private void moved(long lsn) {
        startLsn = lsn;
        Map<Long, Long> trimmed = sizesBySlot.headMap(lsn);
        trimmed.values().forEach(sizeBytes -> usedBytes.addAndGet(-sizeBytes));
        trimmed.clear();
        List<Request> done =
                waiting.stream().filter(request -> request.lsn <= lsn).toList();
        waiting.removeAll(done);
        done.forEach(request -> request.done.complete(null));
    }

    private void rejected(FreshetException cause) {
        if (cause.kind() == ErrorKind.FENCED) {
            onFenced.accept(cause);
            return;
        }
        LOG.warn("Failed to trim the S3 WAL to LSN {}: {}", targetLsn, cause.getMessage());
        List<Request> failed = List.copyOf(waiting);
        waiting.clear();
        targetLsn = startLsn;
        failed.forEach(request -> request.done.completeExceptionally(cause));
    }

    /** The lane has stopped: nothing is trimmed or deleted any more. */
    void fail(FreshetException cause) {
        failure = cause;
        targets.stopDeleting();
        List<Request> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(request -> request.done.completeExceptionally(cause));
    }

    public long startLsn() {
        return startLsn;
    }

    /** The size of an acknowledged slot, or 0 if it was trimmed. Any thread may call it. */
    public int sizeBytes(long lsn) {
        return Math.toIntExact(sizesBySlot.getOrDefault(lsn, 0L));
    }

    public long usedBytes() {
        return usedBytes.get();
    }
}
