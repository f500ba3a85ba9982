// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.link.copy.CopyStatus.State;
import io.freshet.link.source.SourceChannel.Leader;
import io.freshet.link.state.CopyIncidents;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Copies one partition. It finds the source's leader, compares the last copied batch with the source's, and then appends what is fetched.
 * After any error from the source it starts over, because the source's log may have been replaced meanwhile. A follower
 * ({@link ReadReplica}) only supplies records: comparisons, divergence and the start of the log are decided by the leader. Only the link's thread uses
 * it, except for {@link #progress}.
 */
final class PartitionCopy {
    private static final int FIRST_VERSION_WITH_EPOCHS = 12;
    private static final long MIN_PAUSE_MS = 20;
    private static final long MAX_PAUSE_MS = 2_000;
    private static final long COMPARISON_TIMEOUT_SECONDS = 10;

    private final Partition log;
    private final String sourceTopicId;
    private final Parts parts;
    private final CopyProgress progress;
    private final LogStart start;
    private final ReadReplica replica;
    private @Nullable Leader leader;

    /** Until it has been compared with the source's. */
    private @Nullable LastBatch lastBatch;

    /** The source's leader epoch of the last copied batch, with which the source itself detects a truncation. */
    private Optional<Integer> lastEpoch = Optional.empty();

    /** No record that the copy lacks was written before this time, as far as the timestamps show. */
    private long resumedAtMs;

    private long endOffset;
    private long sourceEndOffset = -1;
    private boolean isWaiting;
    private long resumeAtNs;
    private long pauseMs;

    /**
     * What the partitions of a link share.
     *
     * @param thread runs tasks on the link's thread
     * @param undurableBytes fetched and not yet in the WAL
     */
    record Parts(
            CopySource source,
            Executor thread,
            Clock clock,
            RetentionGuard guard,
            AtomicLong undurableBytes,
            IncidentStore incidents) {}

    PartitionCopy(Partition log, String sourceTopicId, Parts parts) {
        this.log = log;
        this.sourceTopicId = sourceTopicId;
        this.parts = parts;
        progress = new CopyProgress(log, parts.clock);
        resumeAtNs = parts.clock.nanoTime();
        start = new LogStart(log, parts.guard, resumeAtNs);
        replica = new ReadReplica(resumeAtNs);
    }

    Partition log() {
        return log;
    }

    TopicPartition id() {
        return log.id().topicPartition();
    }

    CopyProgress progress() {
        return progress;
    }

    /** Stops if any partition of the topic has diverged, and stores this one's divergence until that succeeds. */
    void followIncidents() {
        CopyIncidents stored = parts.incidents.of(log.id());
        progress.include(stored);
        if (progress.state() == State.DIVERGED) {
            Optional.ofNullable(log.sourceEnd()).ifPresent(end -> end.diverged(log.logEndOffset()));
        }
        if (progress.state() == State.DIVERGED && stored.divergence().isEmpty() && parts.incidents.isIdle()) {
            String message = "Stopped because of " + id() + ". " + progress.problem();
            var unused = parts.incidents.update(log.id(), known -> known.withDivergence(message));
        }
    }

    /** Does what is due. Returns the broker to fetch from, or null if the partition should not be fetched now. */
    @Nullable
    Leader step(long nowNs) {
        if (isWaiting || nowNs - resumeAtNs < 0 || progress.state() == State.DIVERGED) {
            return null;
        }
        if (leader == null) {
            // The last batch cannot be read for the comparison until it is durable.
            if (log.highWatermark() == log.logEndOffset()) {
                begin();
            }
            return null;
        }
        start.follow(nowNs);
        return log.acceptsAppends() && !log.stream().isOverloaded() && !start.mustEmptyLog() ? leader : null;
    }

    /** Where the next fetch goes. An empty {@code rack} requires the leader. */
    ReadReplica.Route route(Leader from, String rack, long nowNs) {
        return replica.route(from.node(), progress.state() == State.COPYING ? rack : "", nowNs);
    }

    private void begin() {
        endOffset = log.logEndOffset();
        await(parts.source.leader(id()), found -> {
            requireSameTopic(found.topicId());
            await(LastBatch.of(log, endOffset), last -> {
                lastBatch = last.orElse(null);
                resumedAtMs = Math.min(
                        parts.clock.wallMs(),
                        last.map(LastBatch::maxTimestampMs).orElse(endOffset == 0 ? Long.MAX_VALUE : 0));
                leader = found;
            });
        });
    }

    private void requireSameTopic(Uuid topicId) {
        if (!sourceTopicId.isEmpty()
                && !topicId.equals(Uuid.ZERO_UUID)
                && !sourceTopicId.equals(Uuid.ZERO_UUID.toString())
                && !sourceTopicId.equals(topicId.toString())) {
            throw new DivergedException(log.logStartOffset(), "the topic was deleted and created again there");
        }
    }

    FetchRequest.PartitionData request(Leader from, int maxBytes) {
        return new FetchRequest.PartitionData(
                from.topicId(),
                fetchOffset(),
                FetchRequest.INVALID_LOG_START_OFFSET,
                maxBytes,
                from.leaderEpoch(),
                lastEpoch);
    }

    private long fetchOffset() {
        return lastBatch != null ? endOffset - 1 : Math.max(endOffset, start.sourceStartOffset());
    }

    /** @param data null if the response left the partition out, which means that nothing has changed */
    void onResponse(FetchResponseData.@Nullable PartitionData data, short version) {
        if (progress.state() == State.DIVERGED) {
            return;
        }
        try {
            if (log.logEndOffset() != endOffset) {
                // The topic was switched and returned since the request was sent.
                lastEpoch = Optional.empty();
                startOver();
            } else if (replica.isFollower()) {
                onFollowerResponse(data, version);
            } else if (data == null) {
                if (sourceEndOffset >= 0) {
                    onRecords(new FetchResponseData.PartitionData().setHighWatermark(sourceEndOffset), version);
                }
            } else if (data.errorCode() != Errors.NONE.code()) {
                onError(Errors.forCode(data.errorCode()));
            } else if (FetchResponse.isDivergingEpoch(data)) {
                throw truncated(data.divergingEpoch().endOffset());
            } else {
                if (data.highWatermark() >= 0) {
                    onRecords(data, version);
                } else if (!FetchResponse.isPreferredReplica(data)) {
                    sourceEndOffset = -1; // The source is a zone reader that has not heard from its leader yet.
                }
                FetchResponse.preferredReadReplica(data).ifPresent(this::prefer);
            }
        } catch (RuntimeException e) {
            onFailure(e);
        }
    }

    private void prefer(int brokerId) {
        long nowNs = parts.clock.nanoTime();
        parts.source.broker(brokerId).ifPresentOrElse(node -> replica.prefer(node, nowNs), this::fallBack);
    }

    private void onFollowerResponse(FetchResponseData.@Nullable PartitionData data, short version) {
        if (data == null) {
            progress.sourceEndsAt(sourceEndOffset);
            return;
        }
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        CleanedTransactions suspects = CleanedTransactions.suspects(log, records.batches());
        // Each replica is compacted separately, so the leader cannot confirm that a follower's marker is gone.
        if (data.errorCode() != Errors.NONE.code()
                || FetchResponse.isDivergingEpoch(data)
                || FetchResponse.isPreferredReplica(data)
                || !suspects.isEmpty()) {
            fallBack();
            return;
        }
        sourceEndOffset = Math.max(sourceEndOffset, data.highWatermark());
        progress.sourceEndsAt(sourceEndOffset);
        appendAll(records, suspects, start.sourceStartOffset(), version);
    }

    private void fallBack() {
        replica.fallBack(parts.clock.nanoTime());
        parts.source.invalidate(id().topic());
        startOver();
    }

    private void onRecords(FetchResponseData.PartitionData data, short version) {
        sourceEndOffset = data.highWatermark();
        progress.sourceEndsAt(sourceEndOffset);
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        if (!continuesCopy(records.batches().iterator())) {
            return;
        }
        progress.enter(State.COPYING);
        long sourceStart = data.logStartOffset();
        CleanedTransactions suspects = CleanedTransactions.suspects(log, records.batches());
        Leader from = leader;
        if (suspects.isEmpty() || from == null) {
            appendAll(records, suspects, sourceStart, version);
            return;
        }
        // A slice would keep the whole response in memory.
        int sizeBytes = records.sizeInBytes();
        MemoryRecords held = MemoryRecords.readableRecords(
                ByteBuffer.allocate(sizeBytes).put(records.buffer()).flip());
        var confirmed = suspects.confirm(offset -> parts.source.read(id(), from, offset), sourceStart, endOffset);
        parts.undurableBytes.addAndGet(sizeBytes);
        await(confirmed.whenComplete((done, error) -> parts.undurableBytes.addAndGet(-sizeBytes)), cleaned -> {
            if (log.logEndOffset() == endOffset && progress.state() != State.DIVERGED) {
                appendAll(held, cleaned, sourceStart, version);
            }
        });
    }

    private void appendAll(MemoryRecords records, CleanedTransactions cleaned, long sourceStart, short version) {
        if (mayLackTombstones(records) && parts.incidents.of(log.id()).missedTombstones() == null) {
            // Stored first, because no later leader would know. The records are then fetched again.
            await(parts.incidents.update(log.id(), known -> known.withMissedTombstones(id().partition())), _ -> {});
            return;
        }
        long fetchOffset = fetchOffset();
        CopiedBatches appends = new CopiedBatches(endOffset, cleaned, this::append);
        int epoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        try {
            for (RecordBatch batch : records.batches()) {
                appends.add(batch);
                epoch = batch.partitionLeaderEpoch();
            }
            if (sourceEndOffset == fetchOffset) {
                appends.skipTo(fetchOffset); // The source's log may be empty and start after the end of the copy.
            }
            appends.flush();
        } catch (RuntimeException e) {
            if (!isBackpressure(e)) {
                throw e;
            }
            pause(MIN_PAUSE_MS);
            return;
        }
        if (epoch >= 0 && version >= FIRST_VERSION_WITH_EPOCHS) {
            lastEpoch = Optional.of(epoch);
        }
        // A start above the end is only accepted from onRange, which also reports the loss.
        start.sourceStartsAt(Math.max(start.sourceStartOffset(), Math.min(sourceStart, endOffset)));
        progress.problem("");
        pauseMs = 0;
    }

    /** The source keeps a tombstone for at least {@code delete.retention.ms}. If it is gone, a value that was copied earlier stays. */
    private boolean mayLackTombstones(MemoryRecords records) {
        if (!log.config().compact || endOffset <= log.logStartOffset()) {
            return false;
        }
        long behindMs = progress.behindMs()
                .orElseGet(() -> parts.clock.wallMs() - Math.max(resumedAtMs, parts.incidents.copiedSinceMs(log.id())));
        if (behindMs <= log.config().deleteRetentionMs) {
            return false;
        }
        long next = Math.max(endOffset, start.sourceStartOffset());
        for (RecordBatch batch : records.batches()) {
            Integer count = batch.countOrNull();
            if (batch.nextOffset() > next) {
                if (count != null && count < batch.nextOffset() - next) {
                    return true;
                }
                next = batch.nextOffset();
            }
        }
        return false;
    }

    /** False if that is not known yet. */
    private boolean continuesCopy(Iterator<? extends RecordBatch> batches) {
        if (sourceEndOffset < endOffset) {
            // A new leader's high watermark lags for a moment, so this is no proof of a truncation.
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The source ends at offset " + sourceEndOffset + ", before the copy's end " + endOffset
                            + ". If this persists, the source has lost records.");
        }
        LastBatch last = lastBatch;
        if (last == null) {
            return true;
        }
        if (!batches.hasNext()) {
            return false;
        }
        RecordBatch first = batches.next();
        first.ensureValid();
        // This is rare, and waiting here keeps the responses in memory from piling up.
        if (!last.isIdenticalTo(first)
                && !last.matches(log, first)
                        .orTimeout(COMPARISON_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join()) {
            throw new DivergedException(last.baseOffset(), "the source has other records there");
        }
        lastBatch = null;
        return true;
    }

    private void append(SharedBytes bytes) {
        int sizeBytes = bytes.sizeBytes();
        CompletableFuture<Long> durable = log.copy().append(bytes);
        endOffset = log.logEndOffset();
        lastEpoch = Optional.empty();
        progress.copied(sizeBytes);
        parts.undurableBytes.addAndGet(sizeBytes);
        durable.whenComplete((end, error) -> parts.undurableBytes.addAndGet(-sizeBytes));
    }

    private static boolean isBackpressure(RuntimeException e) {
        return e instanceof NotLeaderOrFollowerException
                || (e instanceof FreshetException failure && failure.kind() == ErrorKind.THROTTLED);
    }

    private void onError(Errors error) {
        Leader from = leader;
        if (error == Errors.OFFSET_OUT_OF_RANGE && from != null) {
            lastEpoch = Optional.empty();
            await(parts.source.range(id(), from), this::onRange);
        } else if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            throw new FreshetException(
                    ErrorKind.DENIED, "The link's user may not read the topic at the source; add an ACL there");
        } else {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The source returned " + error + "; retrying");
        }
    }

    private void onRange(CopySource.Range range) {
        if (range.endOffset() < endOffset) {
            throw truncated(range.endOffset());
        }
        if (range.startOffset() > endOffset && endOffset > 0 && range.startOffset() != start.sourceStartOffset()) {
            // Stored first, because no later leader could tell these offsets from a gap that log compaction left.
            long from = endOffset;
            int partition = id().partition();
            await(
                    parts.incidents.update(log.id(), known -> known.withSkipped(partition, from, range.startOffset())),
                    stored -> {
                        progress.skipped(from, range.startOffset());
                        continueIn(range);
                    });
        } else {
            continueIn(range);
        }
    }

    private void continueIn(CopySource.Range range) {
        if (range.startOffset() >= endOffset) {
            lastBatch = null;
        }
        if (range.startOffset() <= fetchOffset()) {
            pause(MIN_PAUSE_MS);
        }
        start.sourceStartsAt(range.startOffset());
    }

    private DivergedException truncated(long offset) {
        return new DivergedException(Math.min(offset, endOffset), "the source's log was truncated or replaced");
    }

    void onFailure(Throwable error) {
        if (replica.isFollower()) {
            fallBack();
            return;
        }
        Throwable cause = FreshetException.unwrap(error);
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        if (cause instanceof DivergedException) {
            progress.problem(message);
            progress.enter(State.DIVERGED);
            return;
        }
        if (cause instanceof FreshetException failure && failure.kind() == ErrorKind.INVALID) {
            lastEpoch = Optional.empty(); // The new leader may be too old for it.
        }
        // The first failure is usually a change of leaders, which is no problem.
        if (pauseMs > 0) {
            progress.problem(message);
        }
        pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, 2 * pauseMs));
        pause(pauseMs);
        parts.source.invalidate(id().topic());
        startOver();
    }

    private void startOver() {
        leader = null;
        replica.forget();
        progress.enter(State.STARTING);
    }

    private void pause(long ms) {
        resumeAtNs = parts.clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private <T> void await(CompletableFuture<T> result, Consumer<T> next) {
        isWaiting = true;
        result.whenCompleteAsync(
                (value, error) -> {
                    isWaiting = false;
                    try {
                        if (error == null) {
                            next.accept(value);
                        } else {
                            onFailure(error);
                        }
                    } catch (RuntimeException e) {
                        onFailure(e);
                    }
                },
                parts.thread);
    }
}
