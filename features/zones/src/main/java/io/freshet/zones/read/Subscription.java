// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StoredRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the owner has sent to one reader about one partition. Confined to the owner's {@link Steps}, except {@link #markChanged}. */
final class Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);
    private static final int MAX_RANGES = 16;

    private final int handle;
    private final int leaderEpoch;
    private final OwnedLog log;
    private final Consumer<Subscription> onChange;
    private final AtomicBoolean isChanged = new AtomicBoolean();
    private @Nullable Runnable unwatch;
    private @Nullable Lookup lookup;
    private boolean isAnnounced;
    private boolean isIncomplete;
    private long logStartOffset;
    private long highWatermark;
    private long lastStableOffset;
    private long rewriteCount;

    /** @param ranges start at the high watermark that was sent last */
    record Snapshot(
            Subscription subscription,
            long rewriteCount,
            long lastStableOffset,
            long highWatermark,
            List<StoredRange> ranges) {
        boolean isInOpenSlot() {
            return !ranges.isEmpty()
                    && ranges.get(ranges.size() - 1) instanceof StoredRange.InSlot last
                    && !last.isSlotComplete();
        }
    }

    /** A search for the aborted transactions up to a new last stable offset, which is sent when the search has ended. */
    private record Lookup(
            long endOffset, long rewriteCount, CompletableFuture<Optional<List<AbortedTransaction>>> aborted) {}

    Subscription(int handle, int leaderEpoch, OwnedLog log, Consumer<Subscription> onChange) {
        this.handle = handle;
        this.leaderEpoch = leaderEpoch;
        this.log = log;
        this.onChange = onChange;
    }

    int handle() {
        return handle;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    OwnedLog log() {
        return log;
    }

    void start() {
        unwatch = log.watch(this::markChanged);
        markChanged();
    }

    void stop() {
        if (unwatch != null) {
            unwatch.run();
            unwatch = null;
        }
    }

    boolean isStopped() {
        return unwatch == null;
    }

    /** Runs on the append path. */
    void markChanged() {
        if (!isChanged.get() && isChanged.compareAndSet(false, true)) {
            onChange.accept(this);
        }
    }

    void check() {
        if (log.isIncomplete() != isIncomplete
                || log.logStartOffset() != logStartOffset
                || log.rewriteCount() != rewriteCount
                || log.lastStableOffset() > lastStableOffset) {
            markChanged();
        }
    }

    Snapshot snapshot() {
        isChanged.set(false);
        long rewrites = log.rewriteCount();
        long stable = log.lastStableOffset();
        long end = Math.max(highWatermark, log.highWatermark());
        return new Snapshot(this, rewrites, stable, end, isAnnounced && end > highWatermark ? locate(end) : List.of());
    }

    private List<StoredRange> locate(long endOffset) {
        try {
            return log.locate(highWatermark, endOffset, MAX_RANGES);
        } catch (FreshetException e) {
            LOG.debug("The records were deleted or have moved; a reader that needs them gets the error from LOCATE", e);
            return List.of();
        }
    }

    /** Counts the result as sent. Null if nothing has changed. */
    WatchResponse.@Nullable Update update(Snapshot now, boolean inlinesSlots, long roomBytes) {
        List<Extent> extents = extentsOf(now, inlinesSlots, roomBytes);
        long previousStable = lastStableOffset;
        List<AbortedTransaction> aborted = advanceStable(now);
        long start = log.logStartOffset();
        boolean wasIncomplete = isIncomplete;
        // A copy that was completed after the snapshot has another update due.
        isIncomplete = log.isIncomplete() || (wasIncomplete && log.highWatermark() > now.highWatermark);
        boolean isNews = !isAnnounced
                || isIncomplete != wasIncomplete
                || now.highWatermark > highWatermark
                || lastStableOffset > previousStable
                || start != logStartOffset
                || now.rewriteCount != rewriteCount;
        WatchResponse.Update update = new WatchResponse.Update(
                handle,
                isAnnounced ? WatchResponse.UNCHANGED : log.streamId(),
                start == logStartOffset ? WatchResponse.UNCHANGED : start,
                now.rewriteCount == rewriteCount ? WatchResponse.UNCHANGED : now.rewriteCount,
                extents,
                now.highWatermark - highWatermark - Extent.offsetCount(extents),
                now.highWatermark - lastStableOffset,
                aborted,
                isIncomplete);
        isAnnounced = true;
        logStartOffset = start;
        highWatermark = now.highWatermark;
        rewriteCount = now.rewriteCount;
        return isNews ? update : null;
    }

    /** Stops at records that do not fit or have left memory. The reader locates them if it needs them. */
    private List<Extent> extentsOf(Snapshot now, boolean inlinesSlots, long roomBytes) {
        List<Extent> extents = new ArrayList<>();
        long offset = highWatermark;
        long leftBytes = roomBytes;
        for (StoredRange range : now.ranges) {
            long end = Math.min(range.endOffset(), now.highWatermark);
            Extent.Location location;
            if (Locator.isInline(range, inlinesSlots)) {
                Extent.Inline inline = leftBytes > 0 ? readNow(offset, end) : null;
                if (inline == null) {
                    break;
                }
                leftBytes -= inline.batches().remaining();
                location = inline;
            } else {
                location = Extent.locationOf(range, leaderEpoch);
            }
            extents.add(new Extent(end - offset, location));
            offset = end;
        }
        return extents;
    }

    private Extent.@Nullable Inline readNow(long offset, long endOffset) {
        return log.read(offset, Integer.MAX_VALUE, endOffset)
                .thenApply(read -> {
                    Extent.Inline copy = Extent.inline(read);
                    return Optional.of(copy).filter(whole -> read.endOffset() == endOffset);
                })
                .exceptionally(error -> Optional.empty())
                .getNow(Optional.empty())
                .orElse(null);
    }

    /** Advances {@link #lastStableOffset}, and returns the aborted transactions that it has passed; null if they are unknown. */
    private @Nullable List<AbortedTransaction> advanceStable(Snapshot now) {
        if (!isAnnounced) {
            lastStableOffset = now.lastStableOffset;
            return null;
        }
        if (lookup == null && now.lastStableOffset > lastStableOffset) {
            lookup = new Lookup(
                    now.lastStableOffset,
                    now.rewriteCount,
                    log.abortedTransactions(lastStableOffset, now.lastStableOffset)
                            .thenApply(Optional::of)
                            .exceptionally(error -> Optional.empty()));
            if (!lookup.aborted.isDone()) {
                lookup.aborted.thenRun(this::markChanged);
            }
        }
        Lookup ended = lookup;
        if (ended == null || !ended.aborted.isDone()) {
            return List.of();
        }
        lookup = null;
        lastStableOffset = ended.endOffset;
        if (lastStableOffset < now.lastStableOffset) {
            markChanged();
        }
        return log.rewriteCount() == ended.rewriteCount
                ? ended.aborted.getNow(Optional.empty()).orElse(null)
                : null;
    }
}
