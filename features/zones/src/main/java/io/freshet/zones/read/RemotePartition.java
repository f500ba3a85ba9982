// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.fetch.FetchSource;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a reader knows of one partition under one subscription, shared by all fetches. The offsets and the failure may be read by any
 * thread; everything else is guarded by the reader's lock.
 */
final class RemotePartition {
    private static final int MAX_CONFIRMED_EPOCHS = 16;

    final PartitionKey key;
    final OwnerLink link;
    final RemoteRecords records;
    int handle = -1;

    private final ReaderContext context;
    private final Set<FetchSource.Listener> listeners = new LinkedHashSet<>();
    private final long createdAtMs;
    private long usedAtMs;
    private long streamId;
    /** The rewrite count that applies to the updates. A LOCATE response may have brought a newer one. */
    private long watchedRewriteCount;

    private boolean isNotifying;
    private volatile boolean isIncomplete;
    private volatile long logStartOffset = -1;
    private volatile long highWatermark = -1;
    private volatile long lastStableOffset = -1;
    private volatile @Nullable FreshetException failure;

    /** For earlier leader epochs, an offset that the owner has confirmed not to be past their end. That end never changes. */
    private final Map<Integer, Long> confirmedOffsets = new ConcurrentHashMap<>();

    RemotePartition(PartitionKey key, OwnerLink link, ReaderContext context) {
        this.key = key;
        this.link = link;
        this.context = context;
        this.createdAtMs = context.nowMs();
        this.records = new RemoteRecords(this, context);
    }

    long streamId() {
        return streamId;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    long highWatermark() {
        return highWatermark;
    }

    long lastStableOffset() {
        return lastStableOffset;
    }

    /** As {@link OwnedLog#isIncomplete}. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    /** Why the subscription has ended, if it has. */
    @Nullable
    FreshetException failure() {
        return failure;
    }

    /** Whether the owner has reported the offsets. */
    boolean isReady() {
        return lastStableOffset >= 0;
    }

    long ageMs() {
        return context.nowMs() - createdAtMs;
    }

    boolean isOverdue() {
        return !isReady() && ageMs() >= ReaderContext.TIMEOUT_MS;
    }

    /** Whether a fetch at a valid offset is known not to diverge. Any thread may call this method and the next. */
    boolean isWithinEpoch(long offset, int lastFetchedEpoch) {
        return lastFetchedEpoch < 0
                || lastFetchedEpoch == key.leaderEpoch()
                || offset <= confirmedOffsets.getOrDefault(lastFetchedEpoch, Long.MIN_VALUE);
    }

    void confirmWithinEpoch(long offset, int lastFetchedEpoch) {
        if (confirmedOffsets.size() >= MAX_CONFIRMED_EPOCHS) {
            confirmedOffsets.clear();
        }
        confirmedOffsets.merge(lastFetchedEpoch, offset, Math::max);
    }

    void use() {
        usedAtMs = context.nowMs();
    }

    boolean isIdle(long forMs) {
        return listeners.isEmpty() && context.nowMs() - usedAtMs >= forMs;
    }

    void apply(WatchResponse.Update update) {
        if (update.streamId() != WatchResponse.UNCHANGED) {
            streamId = update.streamId();
        }
        if (update.rewriteCount() != WatchResponse.UNCHANGED) {
            watchedRewriteCount = update.rewriteCount();
        }
        long start = Math.max(0, highWatermark);
        long end = start + Extent.offsetCount(update.extents()) + update.skippedOffsets();
        long stableEnd = end - update.unstableOffsets();
        if (records.acceptRewriteCount(watchedRewriteCount)) {
            records.extents.add(start, update.extents());
            List<AbortedTransaction> aborted = update.aborted();
            if (aborted != null) {
                records.extents.stabilize(lastStableOffset, stableEnd, aborted);
            }
        }
        advanceLogStart(Math.max(0, update.logStartOffset()));
        isIncomplete |= update.isIncomplete();
        highWatermark = end;
        lastStableOffset = stableEnd;
        isIncomplete = update.isIncomplete();
        notifyListeners();
    }

    void advanceLogStart(long offset) {
        if (offset > logStartOffset) {
            logStartOffset = offset;
            records.extents.removeIf(known -> known.endOffset <= offset);
        }
    }

    void fail(FreshetException reason) {
        failure = reason;
        records.extents.removeIf(known -> true);
        notifyListeners();
    }

    boolean hasListeners() {
        return !listeners.isEmpty();
    }

    void addListener(FetchSource.Listener listener) {
        listeners.add(listener);
    }

    void removeListener(FetchSource.Listener listener) {
        listeners.remove(listener);
        use();
    }

    /** The fetches run after the current task and without the lock, so each sees all partitions of a response at once. */
    void notifyListeners() {
        if (isNotifying || listeners.isEmpty()) {
            return;
        }
        isNotifying = true;
        context.steps.unlocked(() -> {
            List<FetchSource.Listener> waiting;
            synchronized (context.steps) {
                isNotifying = false;
                waiting = List.copyOf(listeners);
            }
            waiting.forEach(FetchSource.Listener::onChange);
        });
    }
}
