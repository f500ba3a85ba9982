// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.read.SegmentReader;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.StreamTails;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the aborted transactions of committed segments. A segment lists the transactions whose marker it contains, so the search
 * continues after the requested range until all transactions that began in or before the range have ended. Without transactions,
 * it reads only the trailers of the range itself, and for records in the tail it reads neither them nor the manifest. Thread-safe.
 */
final class AbortedSearch {
    private static final int PAGE_SEGMENTS = 16;
    private static final int MAX_CACHED_SEGMENTS = 1024;

    private final StreamTails.Opening opening;
    private final StreamTail tail;
    private final int leaderEpoch;
    private final StreamMetadata metadata;
    private final SegmentReader reader;
    private final StateChains owner;
    /** By start offset. Each fetch within a long transaction visits the same later segments. */
    private final ConcurrentNavigableMap<Long, Summary> cached = new ConcurrentSkipListMap<>();

    /** @param stableOffset no transaction that began below it was open at the segment's end; negative if that is unknown */
    private record Summary(StreamSegment segment, List<AbortedTransaction> aborted, long stableOffset) {}

    AbortedSearch(StreamTails.Opening opening, int leaderEpoch, StateChains owner, StreamParts parts) {
        this.opening = opening;
        this.tail = opening.tail();
        this.leaderEpoch = leaderEpoch;
        this.metadata = parts.metadata();
        this.reader = parts.reader();
        this.owner = owner;
    }

    CompletableFuture<List<AbortedTransaction>> overlapping(long fromOffset, long toOffset) {
        return RetryLoop.start(() -> owner.aborts()
                .overlapping(fromOffset, toOffset)
                .filter(recent -> opening.isLatest()) // a later owner has its own list
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> ManifestRetry.whileMissing(() -> new Search(fromOffset, toOffset).run())));
    }

    /**
     * Fails if segments are missing, because their aborted records would pass as committed. The stream's state is read after
     * the manifest, so it reflects every change that the manifest did.
     */
    private List<StreamSegment> pageFrom(long offset) {
        List<StreamSegment> page = metadata.segments(tail.streamId(), offset, PAGE_SEGMENTS);
        StreamState state = requireOwned();
        if (offset < state.startOffset() && (page.isEmpty() || page.get(0).startOffset() > offset)) {
            tail.trimmed(state.startOffset());
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Offset " + offset + " of stream " + tail.streamId() + " was deleted; the stream starts at offset "
                            + state.startOffset());
        }
        return page;
    }

    private StreamState requireOwned() {
        StreamState state = metadata.stream(tail.streamId()).orElse(null);
        if (state == null || state.leaderEpoch() > leaderEpoch) {
            throw new FreshetException(
                    ErrorKind.FENCED, "Stream " + tail.streamId() + " was deleted or moved; reload its state");
        }
        return state;
    }

    private CompletableFuture<Summary> summary(StreamSegment segment, long fromOffset) {
        Summary known = cached.get(segment.startOffset());
        if (known != null && known.segment().equals(segment)) {
            return CompletableFuture.completedFuture(known);
        }
        return reader.checkpoint(segment).thenApply(checkpoint -> {
            // A rebuilt manifest can end a segment before its checkpoint.
            long stableOffset = checkpoint.endOffset() == segment.endOffset() ? owner.stableOffset(checkpoint) : -1;
            Summary summary = new Summary(segment, checkpoint.abortedTransactions(), stableOffset);
            if (segment.startOffset() > fromOffset) { // The read itself has loaded the index of the first segment.
                cache(summary, fromOffset);
            }
            return summary;
        });
    }

    /** Evicts a segment that the reader has passed, or else the most distant one. */
    private synchronized void cache(Summary summary, long fromOffset) {
        cached.put(summary.segment().startOffset(), summary);
        if (cached.size() > MAX_CACHED_SEGMENTS) {
            cached.remove(cached.firstKey() < fromOffset ? cached.firstKey() : cached.lastKey());
        }
    }

    /** One search. Its steps follow each other. */
    private final class Search {
        private final long fromOffset;
        private final long toOffset;
        private final List<AbortedTransaction> found = new ArrayList<>();
        private Iterator<StreamSegment> page = Collections.emptyIterator();
        private long nextOffset;
        private boolean isComplete;

        Search(long fromOffset, long toOffset) {
            this.fromOffset = fromOffset;
            this.toOffset = toOffset;
            this.nextOffset = fromOffset;
        }

        CompletableFuture<List<AbortedTransaction>> run() {
            try {
                while (!isComplete && hasNextSegment()) {
                    CompletableFuture<Void> step =
                            summary(page.next(), fromOffset).thenAccept(this::collect);
                    if (!step.isDone() || step.isCompletedExceptionally()) {
                        return step.thenCompose(nothing -> run());
                    }
                }
                return CompletableFuture.completedFuture(found);
            } catch (FreshetException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        private boolean hasNextSegment() {
            if (!page.hasNext()) {
                page = pageFrom(nextOffset).iterator();
            }
            return page.hasNext();
        }

        /**
         * A segment that was uploaded before its predecessor was committed also lists the predecessor's transactions. Only the
         * segment that contains the marker counts, because log compaction removes the entry together with the marker. The first
         * segment of a page starts below {@link #nextOffset} if it was merged with segments of the previous page.
         */
        private void collect(Summary summary) {
            long startOffset = Math.max(nextOffset, summary.segment().startOffset());
            nextOffset = summary.segment().endOffset();
            isComplete = summary.stableOffset() >= toOffset;
            for (AbortedTransaction transaction : summary.aborted()) {
                boolean isOwn = transaction.lastOffset() >= startOffset && transaction.lastOffset() < nextOffset;
                if (isOwn && transaction.firstOffset() < toOffset) {
                    found.add(transaction);
                }
                if (transaction.lastStableOffset() >= toOffset) {
                    isComplete = true;
                    return;
                }
            }
        }
    }
}
