// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.StoredRange;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.read.SegmentReader;
import io.freshet.storage.tail.StreamTail;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Reads of one stream: from the tail if it holds the offset, else from the segment that does. Safe for use by many threads. */
final class StreamReads {
    private final StreamTail tail;
    private final StreamMetadata metadata;
    private final SegmentWindow segments;
    private final SegmentReader reader;
    private final StreamMeters meters;

    StreamReads(StreamTail tail, SegmentWindow segments, StreamParts parts) {
        this.tail = tail;
        this.segments = segments;
        this.metadata = parts.metadata();
        this.reader = parts.reader();
        this.meters = parts.meters();
    }

    CompletableFuture<StreamRead> read(long offset, int maxBytes, long endOffset, boolean minOneBatch) {
        long end = tail.endOffset();
        if (offset < tail.startOffset() || offset > end) {
            return CompletableFuture.failedFuture(outOfRange(offset, end));
        }
        if (offset >= endOffset || offset == end) {
            return CompletableFuture.completedFuture(StreamRead.EMPTY);
        }
        StreamRead inMemory = tail.read(offset, maxBytes, endOffset, minOneBatch);
        if (inMemory != null) {
            meters.tailReads.increment();
            return CompletableFuture.completedFuture(inMemory);
        }
        meters.segmentReads.increment();
        return fromSegments(offset, maxBytes, endOffset, minOneBatch, 0);
    }

    int maxReadBytes(long offset) {
        if (!isBeforeTail(offset)) {
            return Integer.MAX_VALUE;
        }
        long sizeBytes =
                segments.atOrAfter(offset).map(StreamSegment::sizeBytes).orElse(0L);
        return sizeBytes == 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, sizeBytes);
    }

    private boolean isBeforeTail(long offset) {
        return offset < tail.committedEndOffset() && offset < tail.firstOffset();
    }

    boolean expectRead(long offset) {
        return isBeforeTail(offset) && reader.expectRead(tail.streamId(), offset);
    }

    StreamRead readCached(long offset, int maxBytes, long endOffset) {
        if (!isBeforeTail(offset) || offset < tail.startOffset()) {
            return StreamRead.EMPTY;
        }
        StreamSegment segment = segments.knownAt(offset);
        if (segment == null) {
            return StreamRead.EMPTY;
        }
        StreamRead read = reader.readCached(segment, following(segment, endOffset), offset, maxBytes, endOffset);
        if (!read.batches().isEmpty()) {
            meters.segmentReads.increment();
        }
        return read;
    }

    private List<StreamSegment> following(StreamSegment segment, long endOffset) {
        return segments.knownAfter(segment, Math.min(endOffset, tail.firstOffset()));
    }

    /** The stream's state is read after the manifest, so it reflects every change that the manifest did. */
    List<StoredRange> locate(long offset, long endOffset, int maxRanges, int leaderEpoch) {
        List<StoredRange> uncommitted = tail.locate(offset, endOffset, maxRanges);
        if (uncommitted != null) {
            return uncommitted;
        }
        List<StreamSegment> found = metadata.segments(tail.streamId(), offset, maxRanges);
        if (isTrimmed(offset)) {
            throw outOfRange(offset, tail.endOffset());
        }
        if (metadata.stream(tail.streamId())
                .filter(state -> state.leaderEpoch() <= leaderEpoch)
                .isEmpty()) {
            throw new FreshetException(
                    ErrorKind.FENCED, "Stream " + tail.streamId() + " was deleted or moved; reload its state");
        }
        // The first segment counts even if log compaction has removed everything below the end offset.
        return IntStream.range(0, found.size())
                .filter(index -> index == 0 || found.get(index).startOffset() < endOffset)
                .<StoredRange>mapToObj(index -> new StoredRange.InSegment(found.get(index)))
                .toList();
    }

    /** Key compaction may leave nothing of a segment behind {@code read}'s offset: the next one goes on. */
    private CompletableFuture<StreamRead> orNextSegment(
            StreamRead read, StreamSegment segment, int maxBytes, long endOffset, boolean minOneBatch) {
        long next = segment.endOffset();
        boolean isHole = read.batches().isEmpty() && read.endOffset() >= next;
        if (!isHole) {
            return CompletableFuture.completedFuture(read);
        }
        if (next >= Math.min(endOffset, tail.endOffset())) {
            return CompletableFuture.completedFuture(StreamRead.nothingBefore(next));
        }
        return read(next, maxBytes, endOffset, minOneBatch)
                .thenApply(later ->
                        later.batches().isEmpty() && later.endOffset() < next ? StreamRead.nothingBefore(next) : later);
    }

    private FreshetException outOfRange(long offset, long end) {
        return new FreshetException(
                ErrorKind.INVALID,
                "Offset " + offset + " of stream " + tail.streamId() + " is outside [" + tail.startOffset() + ", " + end
                        + "]");
    }

    private CompletableFuture<StreamRead> fromSegments(
            long offset, int maxBytes, long endOffset, boolean minOneBatch, int reloads) {
        Optional<StreamSegment> found = segments.atOrAfter(offset);
        if ((found.isEmpty() || found.get().startOffset() > offset) && isTrimmed(offset)) {
            return CompletableFuture.failedFuture(outOfRange(offset, tail.endOffset()));
        }
        if (found.isEmpty() || found.get().startOffset() >= endOffset) {
            return afterLastSegment(found, offset);
        }
        StreamSegment segment = found.get();
        long from = Math.max(offset, segment.startOffset());
        return reader.read(segment, following(segment, endOffset), from, maxBytes, endOffset, minOneBatch)
                .handle((read, error) -> {
                    if (error == null) {
                        return orNextSegment(read, segment, maxBytes, endOffset, minOneBatch);
                    }
                    FreshetException cause = FreshetException.of(error);
                    if (cause.kind() == ErrorKind.CORRUPT) {
                        segments.forget(); // a repair replaces the segment
                    }
                    if (cause.kind() != ErrorKind.MISSING || reloads >= ManifestRetry.MAX_RELOADS) {
                        return CompletableFuture.<StreamRead>failedFuture(cause);
                    }
                    meters.reloads.increment();
                    segments.forget();
                    if (isTrimmed(offset)) {
                        return CompletableFuture.<StreamRead>failedFuture(outOfRange(offset, tail.endOffset()));
                    }
                    return fromSegments(offset, maxBytes, endOffset, minOneBatch, reloads + 1);
                })
                .thenCompose(next -> next);
    }

    /** Checks the quorum's start offset, which may have been advanced by a trim whose response was lost. */
    private boolean isTrimmed(long offset) {
        metadata.stream(tail.streamId()).ifPresent(state -> tail.trimmed(state.startOffset()));
        return offset < tail.startOffset();
    }

    private CompletableFuture<StreamRead> afterLastSegment(Optional<StreamSegment> found, long offset) {
        if (found.isPresent()) {
            return CompletableFuture.completedFuture(StreamRead.EMPTY);
        }
        return CompletableFuture.failedFuture(
                new FreshetException(
                        ErrorKind.FENCED,
                        "Offset " + offset + " of stream " + tail.streamId()
                                + " is neither in memory nor in the manifest: the stream was deleted or moved; reload its state"));
    }
}
