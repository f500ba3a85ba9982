// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.command.UndoCommandTypes.Keep;
import io.freshet.metadata.command.UndoCommandTypes.MoveStart;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import io.freshet.storage.StreamLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log start offset of a partition. It is above the start of the stream while deleted records are kept; storage treats those as
 * ordinary records. See metadata/design/undo.md. Thread-safe.
 */
final class LogStart {
    private static final Logger LOG = LoggerFactory.getLogger(LogStart.class);

    /** Kafka Streams deletes the records of its repartition topics continuously. */
    private static final Pattern REPARTITION_TOPIC =
            Pattern.compile("(?i).*-(repartition|subscription-(registration|response)(-\\d+)?-topic)");

    /** Deletions within this time of each other are routine, so they do not justify a request to the object store. */
    private static final long ROUTINE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** A small partition doubles too soon for anyone to notice a mistaken limit. */
    private static final int MIN_LATER_BYTES = 16 << 20;

    private final Partition partition;
    private final Clock clock;
    private final StreamLog stream;
    private final UndoAccess undo;
    private final CompactionDelay compactionDelay;
    private volatile long deletedAtNanos;
    private volatile boolean isRoutine;
    private volatile long warnedMarkUntilMs;
    private volatile View view = new View(UndoState.NONE, null, false, 0);

    /**
     * What one state means for this partition, so that requests need no lookups.
     *
     * @param trimmedOffset the quorum removes {@code kept} after a trim, whose response the stream may not have received
     */
    private record View(UndoState state, @Nullable KeptRecords kept, boolean isClosing, long trimmedOffset) {}

    LogStart(Partition partition, StreamLog stream, UndoAccess undo, Clock clock) {
        this.clock = clock;
        this.deletedAtNanos = clock.nanoTime() - ROUTINE_NANOS;
        this.partition = partition;
        this.stream = stream;
        this.undo = undo;
        this.compactionDelay = new CompactionDelay(partition, clock);
    }

    @SuppressWarnings("ReferenceEquality")
    private View view() {
        UndoState state = undo.state().get();
        View known = view;
        if (known.state != state) {
            Uuid topicId = partition.id().topicId();
            KeptRecords kept = state.get(KeptRecords.class, stream.streamId()).orElse(null);
            known = new View(
                    state,
                    kept,
                    state.get(UndoEntry.Closing.class, topicId).isPresent()
                            || state.get(DeletedTopic.class, topicId).isPresent(),
                    known.kept != null && kept == null ? stream.committedStartOffset() : known.trimmedOffset);
            view = known;
        }
        return known;
    }

    long offset() {
        View known = view();
        long keptOffset = known.kept == null ? 0 : Math.min(known.kept.last().endOffset(), stream.endOffset());
        return Math.max(stream.startOffset(), Math.max(known.trimmedOffset, keptOffset));
    }

    /**
     * Whether deleted records were lost before their upload, with a WAL or in a restore. New records would get their offsets and be
     * hidden, so the partition accepts none until {@link #settle} has lowered the offset.
     */
    boolean isBeyondEnd() {
        KeptRecords kept = view().kept;
        return kept != null && kept.last().endOffset() > stream.endOffset();
    }

    /** Reads the manifest rows of all kept records. Returns 0 if a concurrent trim has made the result too large. */
    long retainedBytes() {
        long storedStart = stream.startOffset();
        long sizeBytes = stream.sizeBytes();
        long offset = offset();
        if (offset > storedStart) {
            SegmentCursor segments = new SegmentCursor(partition, storedStart);
            for (StreamSegment next = segments.next();
                    next != null && next.endOffset() <= offset;
                    next = segments.next()) {
                sizeBytes -= next.sizeBytes();
            }
        }
        return stream.startOffset() == storedStart ? sizeBytes : 0;
    }

    long keptBytes() {
        KeptRecords kept = view().kept;
        if (kept == null) {
            return 0;
        }
        // A deferred trim has no size in the quorum. The stream's size includes all of its first segment.
        KeptRecords.Step first = kept.steps().get(0);
        boolean isDeferred = first.isReleased() && first.sizeBytes() == 0 && !partition.isFailed();
        return kept.sizeBytes(stream.startOffset()) + (isDeferred ? sizeBytes(0, first.endOffset()) : 0);
    }

    /**
     * Brings the stream in line with the quorum's entry, as far as that is cheap. The caller repeats it.
     *
     * @param isUrgent whether to trim everything that cannot be restored, even if that takes an upload
     */
    CompletableFuture<?> settle(boolean isUrgent) {
        KeptRecords kept = view().kept;
        if (kept == null || partition.isFailed()) {
            return CompletableFuture.completedFuture(null);
        }
        if (kept.last().endOffset() > stream.endOffset()) {
            return moveTo(stream.endOffset(), kept.last().endOffset());
        }
        long offset = kept.releasedOffset();
        boolean waits = !isUrgent
                && mayDefer(offset)
                && ((isRoutine && wasDeletedRecently()) || stream.trimNeedsUpload(offset));
        return waits ? stream.trimOlderSegments(offset) : stream.trim(offset);
    }

    /** Moves the offset up to {@code offset}, which is not above the high watermark. */
    CompletableFuture<?> advance(long offset, boolean isRequested) {
        // A copy follows the deletions of its source's clients.
        boolean isDeletion = isRequested || partition.writeMode() == WriteMode.COPIED;
        if (isDeletion) {
            isRoutine = isRepartitionTopic() || wasDeletedRecently();
            deletedAtNanos = clock.nanoTime();
        }
        return keepBelow(offset, isRequested).thenCompose(isKept -> {
            if (isKept) {
                return CompletableFuture.completedFuture(null);
            }
            return mayDefer(offset) && ((isDeletion && isRoutine) || stream.trimNeedsUpload(offset))
                    ? moveTo(offset, 0)
                    : stream.trim(offset);
        });
    }

    private CompletableFuture<Void> moveTo(long offset, long lostOffset) {
        return undo.moveStart()
                .apply(new MoveStart(stream.streamId(), stream.leaderEpoch(), offset, lostOffset))
                .thenRun(() -> {});
    }

    /** The copy of a linked partition forgets its open transactions only at the start of its stream; see {@link CopiedLog}. */
    private boolean mayDefer(long offset) {
        return undo.allowsDeferredTrims().getAsBoolean()
                && (partition.writeMode() != WriteMode.COPIED || offset <= partition.lastStableOffset());
    }

    private boolean wasDeletedRecently() {
        return clock.nanoTime() - deletedAtNanos < ROUTINE_NANOS;
    }

    private boolean isRepartitionTopic() {
        return REPARTITION_TOPIC.matcher(partition.id().topic()).matches();
    }

    /** The first offset that undo protects against log compaction. */
    long uncleanableFrom() {
        return view().state
                .compacted(partition.id().topicId())
                .filter(mark -> mark.limitBytes(partition.id().partition()) > 0)
                .map(mark -> compactionDelay.uncleanableFrom(mark, partition.config()))
                .orElse(Long.MAX_VALUE);
    }

    /** See {@link PartitionQueries#uploadExpired}. */
    CompletableFuture<?> uploadExpired(long beforeMs) {
        long startOffset = Math.max(offset(), stream.committedEndOffset());
        long endOffset = partition.highWatermark();
        if (startOffset >= endOffset
                || view().state.lowered(partition.id().topicId()).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return stream.batchAtOrAfterTimestamp(startOffset, beforeMs, endOffset)
                .thenCompose(recent ->
                        recent.isPresent() ? CompletableFuture.completedFuture(null) : stream.upload(endOffset));
    }

    /** The log end offset at the latest undelete; 0 if there was none. */
    long undeletedEndOffset() {
        int index = partition.id().partition();
        return view().state
                .get(UndoEntry.Lineage.class, partition.id().topicId())
                .map(UndoEntry.Lineage::endOffsets)
                .filter(offsets -> index < offsets.size())
                .map(offsets -> offsets.get(index))
                .orElse(0L);
    }

    /** Whether the topic is being deleted. */
    boolean isClosing() {
        return view().isClosing;
    }

    /**
     * Moves the offset up without a trim if the records are to be kept, and otherwise completes with false.
     *
     * @param isRequested whether a client deletes them, instead of retention
     */
    private CompletableFuture<Boolean> keepBelow(long offset, boolean isRequested) {
        Optional<Lowered> mark = view().state.lowered(partition.id().topicId());
        long limitBytes =
                mark.map(known -> known.limitBytes(partition.id().partition())).orElse(0L);
        if ((isRequested ? isRepartitionTopic() : limitBytes == 0)
                || Topic.isInternal(partition.id().topic())) {
            return CompletableFuture.completedFuture(false);
        }
        RetentionLimits limits = UndoAccess.limits(partition.config());
        if (isRequested) {
            // Earlier deletions are not kept beyond what retention.bytes would have left of them.
            boolean isLimited = limitBytes == 0 && limits.isApplied() && limits.bytes() >= 0;
            return keep(
                    offset,
                    RetentionLimits.NONE,
                    afterOldest(isLimited ? stream.sizeBytes() - limits.bytes() : 0, offset()));
        }
        // A log has no gaps, so the oldest records can stay only with all that expire after them.
        long laterBytes = Math.max(
                limitBytes, Math.min(MIN_LATER_BYTES, partition.config().segmentSize()));
        if (stream.sizeBytes() - limitBytes <= laterBytes / 2) {
            return keep(offset, limits, 0);
        }
        long excessBytes = sizeBytes(0, offset) - limitBytes - laterBytes;
        if (excessBytes > -laterBytes / 2) {
            warnOfLimit(mark.orElseThrow(), limitBytes + laterBytes);
        }
        return keep(offset, limits, afterOldest(excessBytes, offset));
    }

    private void warnOfLimit(Lowered mark, long maxBytes) {
        if (warnedMarkUntilMs != mark.untilMs()) {
            warnedMarkUntilMs = mark.untilMs();
            LOG.warn(
                    "The expired records that undo keeps for {} are reaching the limit of {} bytes, beyond which the oldest"
                            + " are deleted permanently. If retention was lowered by mistake, raise it now and run"
                            + " freshet topic restore-records {}. Otherwise, no action is needed",
                    partition.id().topicPartition(),
                    maxBytes,
                    partition.id().topic());
        }
    }

    /** The end of the oldest whole segments within both limits; 0 if there are none. */
    private long afterOldest(long maxBytes, long maxOffset) {
        long endOffset = 0;
        long leftBytes = maxBytes;
        SegmentCursor segments = new SegmentCursor(partition, stream.startOffset());
        while (leftBytes > 0) {
            StreamSegment next = segments.next();
            if (next == null || next.sizeBytes() > leftBytes || next.endOffset() > maxOffset) {
                break;
            }
            leftBytes -= next.sizeBytes();
            endOffset = next.endOffset();
        }
        return endOffset;
    }

    /** Keeps the records below {@code offset}, after trimming those below {@code trimOffset} unless that is 0. */
    private CompletableFuture<Boolean> keep(long offset, RetentionLimits removedBy, long trimOffset) {
        CompletableFuture<?> ready = stream.upload(mayDefer(offset) ? 0 : offset);
        long addedBytes = sizeBytes(Math.max(offset(), trimOffset), offset) - overcountedBytes(trimOffset);
        Keep request = new Keep(stream.streamId(), stream.leaderEpoch(), offset, addedBytes, false, removedBy);
        return (trimOffset == 0 ? ready : ready.thenCompose(done -> stream.trim(trimOffset)))
                .thenCompose(done -> undo.keep().apply(request));
    }

    /** The quorum continues to count all of the step in which a trim ends. */
    private long overcountedBytes(long trimOffset) {
        KeptRecords kept = view().kept;
        if (kept == null || trimOffset == 0 || trimOffset >= kept.last().endOffset()) {
            return 0;
        }
        return kept.sizeBytes(trimOffset) - sizeBytes(trimOffset, kept.last().endOffset());
    }

    /** A segment that is only partly in the range counts in proportion. */
    private long sizeBytes(long fromOffset, long toOffset) {
        double sizeBytes = 0;
        long countedOffset = fromOffset; // a concurrent merge can return a segment that overlaps the previous one

        SegmentCursor segments = new SegmentCursor(partition, fromOffset);
        for (StreamSegment next = segments.next();
                next != null && next.startOffset() < toOffset;
                next = segments.next()) {
            long offsets = Math.min(toOffset, next.endOffset()) - Math.max(countedOffset, next.startOffset());
            countedOffset = Math.min(toOffset, next.endOffset());
            sizeBytes += (double) next.sizeBytes() * offsets / (next.endOffset() - next.startOffset());
        }
        long committed = stream.committedEndOffset();
        if (toOffset > Math.max(countedOffset, committed)) {
            sizeBytes += (double) stream.uncommittedBytes()
                    * (toOffset - Math.max(countedOffset, committed))
                    / Math.max(1, stream.endOffset() - committed);
        }
        return Math.round(sizeBytes);
    }
}
