// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StoredRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Serves one {@link LocateRequest} on the owner. */
final class Locator {
    private static final int MAX_RANGES = 8;
    private static final int MAX_INLINE_BYTES = 1 << 20;

    private final OwnedLog log;
    private final int leaderEpoch;
    private final LocateRequest.Query query;
    private final int inlineBytes;
    private final long rewriteCount;

    Locator(OwnedLog log, int leaderEpoch, LocateRequest.Query query, int inlineBytes) {
        this.log = log;
        this.leaderEpoch = leaderEpoch;
        this.query = query;
        this.inlineBytes = inlineBytes;
        this.rewriteCount = log.rewriteCount();
    }

    /** Whether the records that are in slots are smaller than {@code inlineBytes} for each GET that they would need. */
    static boolean isCheaperInline(List<StoredRange> ranges, int inlineBytes) {
        Set<Map.Entry<Boolean, Long>> slots = new HashSet<>();
        long sizeBytes = 0;
        for (StoredRange range : ranges) {
            if (range instanceof StoredRange.InSlot inSlot) {
                slots.add(Map.entry(inSlot.isExpress(), inSlot.slot()));
                sizeBytes += inSlot.sizeBytes();
            }
        }
        return sizeBytes < (long) inlineBytes * slots.size();
    }

    static boolean isInline(StoredRange range, boolean inlinesSlots) {
        return range instanceof StoredRange.InMemory || (inlinesSlots && range instanceof StoredRange.InSlot);
    }

    CompletableFuture<LocateResponse> run() {
        return CompletableFuture.completedFuture(query.offset())
                .thenCompose(this::locate)
                .exceptionallyCompose(error -> query.offset() < log.logStartOffset()
                        ? CompletableFuture.completedFuture(outOfRange())
                        : CompletableFuture.failedFuture(error))
                .thenApply(response -> {
                    if (log.isFailed()) {
                        throw new FreshetException(ErrorKind.FENCED, "The partition has moved; refresh the metadata");
                    }
                    return response;
                });
    }

    private CompletableFuture<LocateResponse> locate(long offset) {
        LocateResponse rejection = check(offset);
        if (rejection != null) {
            return CompletableFuture.completedFuture(rejection);
        }
        long endOffset = Math.min(query.endOffset(), log.highWatermark());
        if (offset >= endOffset) {
            return withAborted(List.of(), false);
        }
        List<StoredRange> ranges = log.locate(offset, endOffset, MAX_RANGES);
        if (ranges.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.FENCED, "The partition was deleted or has moved; refresh the metadata");
        }
        // The search for aborted transactions in segments reads objects, so it is done only on request.
        boolean needsAborted = query.isReadCommitted() || !(ranges.get(0) instanceof StoredRange.InSegment);
        boolean inlinesSlots = isCheaperInline(ranges, inlineBytes);
        Predicate<StoredRange> isInline =
                range -> inlineBytes == WatchRequest.ALWAYS_INLINE || isInline(range, inlinesSlots);
        if (!isInline.test(ranges.get(0))) {
            return withAborted(
                    references(ranges.stream().takeWhile(isInline.negate()).toList()), needsAborted);
        }
        List<StoredRange> inline = ranges.stream().takeWhile(isInline).toList();
        long inlineEnd = Math.min(endOffset, inline.get(inline.size() - 1).endOffset());
        return log.read(offset, MAX_INLINE_BYTES, inlineEnd).thenCompose(read -> {
            long end = read.endOffset() > offset ? read.endOffset() : inlineEnd;
            return withAborted(List.of(new Extent(end - offset, Extent.inline(read))), needsAborted);
        });
    }

    private @Nullable LocateResponse check(long offset) {
        int epoch = query.lastFetchedEpoch();
        if (epoch >= 0) {
            EpochEnd end = log.epochEndOffset(epoch).orElse(null);
            if (end == null) {
                return outOfRange();
            }
            if (end.leaderEpoch() < epoch || end.endOffset() < offset) {
                return new LocateResponse.Diverged(end);
            }
        }
        return offset < log.logStartOffset() || log.isBeyondEnd(offset) ? outOfRange() : null;
    }

    private LocateResponse outOfRange() {
        return new LocateResponse.OutOfRange(log.logStartOffset());
    }

    private List<Extent> references(List<StoredRange> ranges) {
        List<Extent> extents = new ArrayList<>();
        long offset = query.offset();
        for (StoredRange range : ranges) {
            extents.add(new Extent(range.endOffset() - offset, Extent.locationOf(range, leaderEpoch)));
            offset = range.endOffset();
        }
        return extents;
    }

    private CompletableFuture<LocateResponse> withAborted(List<Extent> extents, boolean needsAborted) {
        long offset = query.offset();
        long stableEnd = needsAborted ? Math.min(offset + Extent.offsetCount(extents), log.lastStableOffset()) : offset;
        CompletableFuture<List<AbortedTransaction>> aborted = stableEnd > offset
                ? log.abortedTransactions(offset, stableEnd)
                : CompletableFuture.completedFuture(List.of());
        return aborted.thenApply(found -> {
            // After log compaction, the list may not match the records. The new count makes the reader retry.
            long rewrites = log.rewriteCount();
            return rewrites == rewriteCount
                    ? new LocateResponse.Found(rewrites, extents, stableEnd, found)
                    : new LocateResponse.Found(rewrites, List.of(), offset, List.of());
        });
    }
}
