// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.broker.partition.PartitionLog.HighWatermarkListener;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StateBlock;
import io.freshet.storage.StreamAppend;
import io.freshet.storage.StreamLog;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.tail.BatchSlices;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.LastRecord;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/**
 * A partition over its stream. Whoever holds the lock is the single writer of producer state, epochs and the queue of
 * appends in flight; the lock covers the sequence check, the offset assignment and the hand-over to the stream, never I/O.
 * After a failed append nothing more is accepted or served until the partition is opened anew.
 */
public final class Partition implements CleanablePartition, MovablePartition, SegmentCheckpoint.Source {
    private final TopicIdPartition id;
    private final StreamLog stream;
    private final PartitionContext context;
    private final BatchValidator validator;
    private final ProducerStates producers;
    private final LeaderEpochs epochs = new LeaderEpochs();
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Pending> inFlight = new ArrayDeque<>();
    private final Set<HighWatermarkListener> listeners = ConcurrentHashMap.newKeySet();
    private final LoadCounters load;
    private final ForwardsInFlight forwards;
    private final SourceEnd sourceEnd;
    private final AtomicLong rewriteCount = new AtomicLong();
    private final long openedNanos;
    private volatile long firstUnstableOffset = Long.MAX_VALUE;
    private volatile long cleanedEndOffset;
    /** All fillers are below it, so reads from there on need not look for any. It is 0 unless a link has copied a gap. */
    private volatile long fillersEndOffset;

    private volatile boolean failed;
    private volatile Intake intake = Intake.OPEN;
    /** The producers' state counts appends that never became durable; guarded by the lock. */
    private boolean hasLostAppends;

    /** Whether appends are taken. */
    private enum Intake {
        OPEN,
        /** None are, for a moment: who has one had better keep it. */
        PARKED,
        /** None are: who has one had better answer its client. */
        REFUSING
    }

    private Partition(TopicIdPartition id, StreamLog stream, PartitionContext context) {
        this.id = id;
        this.stream = stream;
        this.context = context;
        this.validator = new BatchValidator(id.topicPartition(), context.clock(), context.rejections());
        this.openedNanos = context.clock().nanoTime();
        this.forwards = new ForwardsInFlight(context.clock());
        this.sourceEnd = new SourceEnd(context.clock());
        this.load = new LoadCounters(context.traffic().count(id));
        this.producers = new ProducerStates(id.topicPartition(), context.producers(), context.clock());
    }

    /** Rebuilds producers and epochs from the stream's last checkpoint and the batches after it. Reads no object. */
    public static Partition open(TopicIdPartition id, StreamLog stream, PartitionContext context) {
        Partition partition = new Partition(id, stream, context);
        partition.recover();
        return partition;
    }

    private void recover() {
        lock.lock();
        try {
            stream.openedCheckpoint().ifPresent(checkpoint -> {
                checkpoint.epochStarts().forEach(start -> epochs.assign(start.leaderEpoch(), start.startOffset()));
                producers.load(checkpoint);
                cleanedEndOffset = CleanablePartition.cleanedEndOffset(checkpoint);
                fillersEndOffset = ProducerSnapshots.fillersEndOffset(checkpoint.producerState());
            });
            stream.replayTail(bytes -> {
                MemoryRecords records = MemoryRecords.readableRecords(bytes);
                for (MutableRecordBatch batch : records.batches()) {
                    epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
                }
                noteFillers(records.buffer());
                forgetProducersBeforeGap(records);
                producers.replay(records);
            });
            epochs.assign(stream.leaderEpoch(), stream.endOffset());
            epochs.trimTo(stream.startOffset());
            producers.onHighWatermark(stream.durableEndOffset());
            firstUnstableOffset = producers.firstUnstableOffset();
            if (context.reconcilesTransactions()) {
                producers.requireVerification();
            }
        } finally {
            lock.unlock();
        }
    }

    public OpenTransactions openTransactions() {
        return new OpenTransactions(this, producers, lock);
    }

    @Override
    public boolean acceptsAppends() {
        return !failed && intake == Intake.OPEN;
    }

    @Override
    public boolean isGuardedByFence() {
        return acceptsAppends() && stream.usesOnly(WalKeys.S3) && writeMode() == WriteMode.OPEN;
    }

    /** As {@link StreamLog#usesOnly}, and no append that selected another lane is still in progress. */
    boolean usesOnly(String lane) {
        lock.lock();
        try {
            return stream.usesOnly(lane);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public TopicIdPartition id() {
        return id;
    }

    @Override
    public int leaderEpoch() {
        return stream.leaderEpoch();
    }

    @Override
    public long logStartOffset() {
        return stream.startOffset();
    }

    @Override
    public long highWatermark() {
        return stream.durableEndOffset();
    }

    @Override
    public long lastStableOffset() {
        // In this order: a transaction that begins between the two reads lies above the high watermark.
        long highWatermark = stream.durableEndOffset();
        return Math.min(Math.max(firstUnstableOffset, stream.startOffset()), highWatermark);
    }

    @Override
    public long logEndOffset() {
        return stream.endOffset();
    }

    public LogConfig config() {
        return context.configs().apply(id.topic());
    }

    /** The stream, for retention and look-ups by time. */
    public StreamLog stream() {
        return stream;
    }

    @Override
    public LoadCounters load() {
        return load;
    }

    public boolean isFailed() {
        return failed;
    }

    @Override
    public Appended append(MemoryRecords records, SharedBytes memory, AppendTerms terms) {
        checkServing();
        BatchValidator.Accepted accepted = validator.validate(records, terms.origin(), config(), stream.leaderEpoch());
        RecordPolicy policy = context.policies().apply(id.topic());
        if (policy != null && terms.origin() == AppendOrigin.CLIENT) {
            policy.require(accepted.records());
        }
        SharedBytes bytes =
                accepted.rewritten() ? SharedBytes.unpooled(accepted.records().buffer()) : memory;
        Appended appended;
        lock.lock();
        try {
            appended = appendLocked(accepted, bytes, terms);
        } finally {
            lock.unlock();
        }
        load.topic().appended(records.sizeInBytes(), appended.endOffset() - appended.baseOffset());
        return appended;
    }

    /** The durable first append of {@code batch}, if it is one of its producer's last five batches. */
    public Optional<BatchMetadata> durableDuplicate(RecordBatch batch) {
        lock.lock();
        try {
            return producers.duplicate(batch).filter(known -> known.lastOffset() < stream.durableEndOffset());
        } finally {
            lock.unlock();
        }
    }

    public ForwardsInFlight forwards() {
        return forwards;
    }

    /** False if the partition may have been handed over. Call it for a write that {@link #forwards} still counts. */
    public boolean mayAcknowledgeForward() {
        return !failed && (intake == Intake.OPEN || forwards.areAwaited());
    }

    /** Applies the checks of a client's append that do not depend on the log. It may change {@code records} in place. */
    public void validate(MemoryRecords records) {
        BatchValidator.Accepted accepted =
                validator.validate(records, AppendOrigin.CLIENT, config(), stream.leaderEpoch());
        RecordPolicy policy = context.policies().apply(id.topic());
        if (policy != null) {
            policy.require(accepted.records());
        }
    }

    private Appended appendLocked(BatchValidator.Accepted accepted, SharedBytes bytes, AppendTerms terms) {
        checkServing();
        requireMode(WriteMode.OPEN);
        MemoryRecords records = accepted.records();
        if (terms.origin() == AppendOrigin.CLIENT) {
            Optional<BatchMetadata> known =
                    producers.duplicate(records.batches().iterator().next());
            if (known.isPresent()) {
                return duplicate(known.get(), accepted.logAppendTimeMs());
            }
        }
        long baseOffset = stream.endOffset();
        long endOffset = baseOffset;
        for (MutableRecordBatch batch : records.batches()) {
            endOffset += batch.lastOffset() - batch.baseOffset() + 1;
            batch.setLastOffset(endOffset - 1);
            batch.setPartitionLeaderEpoch(stream.leaderEpoch());
        }
        ProducerStates.Change change = producers.prepare(records, terms);
        Pending pending = new Pending(baseOffset, endOffset, accepted.maxTimestampMs(), bytes);
        try {
            write(pending, change);
        } catch (RuntimeException e) {
            throw KafkaErrors.recordExceptionOf(e);
        }
        return new Appended(
                baseOffset, endOffset, accepted.logAppendTimeMs(), stream.startOffset(), pending.durable, false);
    }

    /**
     * Appends batches of another cluster's log at the offsets that they carry. Only their leader epoch is changed, and nothing is
     * validated. Throws if nothing was appended: NotLeaderOrFollowerException unless the mode is {@link WriteMode#COPIED}, or as
     * {@link StreamLog#append} does.
     *
     * @param bytes v2 batches from the log end offset on, with {@link Fillers} in all gaps; only the last may be a transaction marker
     * @return completes with the end offset when the batches are durable
     */
    public CompletableFuture<Long> appendCopied(SharedBytes bytes) {
        ByteBuffer view = bytes.view();
        MemoryRecords records = MemoryRecords.readableRecords(view);
        records.batches().forEach(batch -> batch.setPartitionLeaderEpoch(stream.leaderEpoch()));
        Pending pending = new Pending(
                BatchHeader.baseOffset(view, view.position()),
                BatchSlices.lastEndOffset(view, view.position(), view.limit()),
                BatchSlices.maxTimestampMs(view),
                bytes);
        lock.lock();
        try {
            checkServing();
            requireMode(WriteMode.COPIED);
            noteFillers(view);
            forgetProducersBeforeGap(records);
            write(pending, producers.prepare(records, ProducerStates.REPLAYED));
        } finally {
            lock.unlock();
        }
        load.topic().appended(bytes.sizeBytes(), Fillers.recordCount(view));
        return pending.durable;
    }

    private void noteFillers(ByteBuffer batches) {
        if (Fillers.containsAny(batches)) {
            fillersEndOffset =
                    Math.max(fillersEndOffset, BatchSlices.lastEndOffset(batches, batches.position(), batches.limit()));
        }
    }

    /** If a copied log starts with a gap, the markers of the transactions before it may have been in the gap. */
    private void forgetProducersBeforeGap(MemoryRecords records) {
        ByteBuffer view = records.buffer();
        if (Fillers.isFiller(view, view.position()) && view.getLong(view.position()) == stream.startOffset()) {
            producers.forgetAll();
        }
    }

    private void requireMode(WriteMode required) {
        if (writeMode() != required) {
            throw new NotLeaderOrFollowerException(
                    id.topicPartition()
                            + " belongs to a cluster link that does not allow this append now; retry, or see freshet link status");
        }
    }

    public WriteMode writeMode() {
        return context.rules().modeOf(id.topic());
    }

    @Override
    public SourceLookup sourceLookup() {
        return context.rules().sourceLookup();
    }

    @Override
    public @Nullable SourceEnd sourceEnd() {
        return writeMode() == WriteMode.COPIED ? sourceEnd : null;
    }

    @Override
    public long keptFrom() {
        return context.rules().keptFrom(id.topicPartition());
    }

    @Override
    public long uncleanableFrom() {
        return context.rules().uncleanableFrom(id.topicPartition());
    }

    private void write(Pending pending, ProducerStates.Change change) {
        inFlight.add(pending);
        // Readers take no lock, and the records may be durable before the state below knows their transaction.
        firstUnstableOffset = Math.min(firstUnstableOffset, pending.baseOffset());
        try {
            stream.append(pending);
        } catch (RuntimeException e) {
            inFlight.remove(pending);
            firstUnstableOffset = producers.firstUnstableOffset();
            throw e;
        }
        producers.apply(change, pending.endOffset());
        firstUnstableOffset = producers.firstUnstableOffset();
    }

    private Appended duplicate(BatchMetadata known, long logAppendTimeMs) {
        long endOffset = known.lastOffset() + 1;
        CompletableFuture<Long> durable = CompletableFuture.completedFuture(endOffset);
        if (endOffset > stream.durableEndOffset()) {
            for (Pending pending : inFlight) {
                if (pending.endOffset() >= endOffset) {
                    durable = pending.durable;
                    break;
                }
            }
        }
        long timeMs = logAppendTimeMs < 0 ? -1 : known.timestamp();
        return new Appended(known.firstOffset(), endOffset, timeMs, stream.startOffset(), durable, true);
    }

    @Override
    public int maxReadBytes(long offset) {
        try {
            return stream.maxReadBytes(offset);
        } catch (FreshetException e) {
            return Integer.MAX_VALUE; // The read reports the failure.
        }
    }

    @Override
    public CompletableFuture<StreamRead> read(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        if (failed) {
            return CompletableFuture.failedFuture(unavailable());
        }
        if (offset < stream.startOffset() || offset > stream.endOffset()) {
            return CompletableFuture.failedFuture(
                    new OffsetOutOfRangeException("Offset " + offset + " of " + id.topicPartition()
                            + " is outside the range " + stream.startOffset() + ".." + stream.endOffset()));
        }
        // A read that is not limited to the current end could meet a filler that is appended meanwhile.
        long endOffset = Math.min(maxOffset, stream.endOffset());
        CompletableFuture<StreamRead> read = offset < fillersEndOffset
                ? Fillers.readWithout(stream, offset, maxBytes, endOffset, minOneBatch)
                : stream.read(offset, maxBytes, endOffset, minOneBatch);
        return read.isDone() && !read.isCompletedExceptionally()
                ? read
                : read.exceptionallyCompose(
                        error -> CompletableFuture.failedFuture(outOfRangeIfTrimmed(offset, error)));
    }

    /** Retention may have overtaken the read. */
    private Throwable outOfRangeIfTrimmed(long offset, Throwable error) {
        return offset < stream.startOffset()
                ? new OffsetOutOfRangeException(
                        "Offset " + offset + " of " + id.topicPartition() + " has just been deleted", error)
                : error;
    }

    @Override
    public VerificationGuard beginVerification(
            long producerId, short producerEpoch, int sequence, boolean addsPartitions) {
        lock.lock();
        try {
            if (failed) {
                throw unavailable();
            }
            return producers.beginVerification(producerId, producerEpoch, sequence, addsPartitions);
        } finally {
            lock.unlock();
        }
    }

    /** {@inheritDoc} Without transactions it completes at once. */
    @Override
    public CompletableFuture<List<AbortedTransaction>> abortedTransactions(long fromOffset, long toOffset) {
        List<AbortedTransaction> recent;
        lock.lock();
        try {
            recent = producers.abortedFrom(stream.committedEndOffset());
        } finally {
            lock.unlock();
        }
        return stream.abortedTransactions(fromOffset, toOffset).thenApply(committed -> {
            Set<AbortedTransaction> all = new LinkedHashSet<>(committed);
            for (AbortedTransaction transaction : recent) {
                if (transaction.lastOffset() >= fromOffset && transaction.firstOffset() < toOffset) {
                    all.add(transaction);
                }
            }
            return List.copyOf(all);
        });
    }

    @Override
    public SegmentCheckpoint checkpoint() {
        return checkpoint(false, Integer.MAX_VALUE);
    }

    @Override
    public SegmentCheckpoint incrementalCheckpoint(boolean mayExtend) {
        return checkpoint(mayExtend, context.maxInlineProducers());
    }

    private SegmentCheckpoint checkpoint(boolean mayExtend, int maxInlineProducers) {
        lock.lock();
        try {
            if (hasLostAppends) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        id
                                + " failed and its state includes lost appends; its stream cannot be sealed"
                                + " until the partition is reopened");
            }
            List<StateBlock> blocks = producers.nextStateBlock(stream.endOffset(), mayExtend, maxInlineProducers);
            return new SegmentCheckpoint(
                    stream.endOffset(),
                    epochs.toList(),
                    blocks.isEmpty()
                            ? producers.snapshot(cleanedEndOffset, fillersEndOffset)
                            : producers.summary(cleanedEndOffset, fillersEndOffset),
                    producers.abortedFrom(stream.committedEndOffset()),
                    blocks);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public CompletableFuture<Void> deleteRecords(long requestedOffset) {
        return context.rules().deleter().delete(this, requestedOffset, CleanablePartition.super::deleteRecords);
    }

    @Override
    public CompletableFuture<Void> trim(long offset) {
        if (offset > Math.max(keptFrom(), stream.startOffset())) {
            return CompletableFuture.failedFuture(new PolicyViolationException("A cluster link needs the records of "
                    + id.topicPartition() + ". See freshet link status, and retry later."));
        }
        return trimCopied(offset);
    }

    /** As {@link #trim}, regardless of {@link #keptFrom}: the start of a copied log follows that of its source. */
    public CompletableFuture<Void> trimCopied(long offset) {
        if (offset > highWatermark()) {
            return CompletableFuture.failedFuture(new OffsetOutOfRangeException("Cannot delete records of "
                    + id.topicPartition() + " up to offset " + offset + ": the high watermark is " + highWatermark()));
        }
        if (offset <= stream.startOffset()) {
            return CompletableFuture.completedFuture(null);
        }
        return stream.trim(offset).thenRun(() -> epochs.trimTo(stream.startOffset()));
    }

    @Override
    public Optional<EpochEnd> epochEndOffset(int leaderEpoch) {
        LeaderEpochs.EpochEnd end = epochs.endOffsetFor(leaderEpoch, stream.endOffset());
        return end.endOffset() < 0 ? Optional.empty() : Optional.of(new EpochEnd(end.leaderEpoch(), end.endOffset()));
    }

    @Override
    public OptionalInt epochAt(long offset) {
        return epochs.epochOf(offset);
    }

    @Override
    public CompletableFuture<Optional<Long>> batchAtOrAfterTimestamp(long timestampMs, long endOffset) {
        return stream.batchAtOrAfterTimestamp(timestampMs, endOffset);
    }

    @Override
    public CompletableFuture<Optional<Long>> batchWithMaxTimestamp(long endOffset) {
        return stream.batchWithMaxTimestamp(endOffset);
    }

    @Override
    public List<StreamSegment> segments(long offset, int limit) {
        return stream.segments(offset, limit);
    }

    @Override
    public ManifestSummary manifestSummary() {
        return stream.manifestSummary();
    }

    @Override
    public Optional<StreamSegment> firstSegmentSince(long offset, long timestampMs) {
        return stream.firstSegmentSince(offset, timestampMs);
    }

    @Override
    public long sizeBytes() {
        return stream.sizeBytes();
    }

    @Override
    public List<ProducerState> activeProducers() {
        List<ProducerStateEntry> active;
        lock.lock();
        try {
            active = producers.active();
        } finally {
            lock.unlock();
        }
        return active.stream().map(Partition::describe).toList();
    }

    private static ProducerState describe(ProducerStateEntry entry) {
        BatchMetadata last = null;
        for (BatchMetadata batch : entry.batchMetadata()) {
            last = batch;
        }
        return new ProducerState()
                .setProducerId(entry.producerId())
                .setProducerEpoch(entry.producerEpoch())
                .setLastSequence(last == null ? -1 : last.lastSeq())
                .setLastTimestamp(entry.lastTimestamp())
                .setCoordinatorEpoch(entry.coordinatorEpoch())
                .setCurrentTxnStartOffset(entry.currentTxnFirstOffset().orElse(-1));
    }

    /** When this broker opened the partition, on the monotonic clock. */
    public long openedNanos() {
        return openedNanos;
    }

    public boolean knowsProducer(long producerId) {
        lock.lock();
        try {
            return producers.knows(producerId);
        } finally {
            lock.unlock();
        }
    }

    /** Forgets producers that have been silent for longer than producer.id.expiration.ms. */
    public void expireProducers() {
        lock.lock();
        try {
            producers.expire();
        } finally {
            lock.unlock();
        }
    }

    public long streamId() {
        return stream.streamId();
    }

    @Override
    public long committedEndOffset() {
        return stream.committedEndOffset();
    }

    @Override
    public long cleanedEndOffset() {
        return cleanedEndOffset;
    }

    @Override
    public void cleaned(long endOffset) {
        lock.lock();
        try {
            cleanedEndOffset = Math.max(cleanedEndOffset, endOffset);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void segmentsReplaced(long endOffset) {
        stream.segmentsReplaced(endOffset);
        // In this order: a reader that sees the new count must not read the replaced segments.
        rewriteCount.incrementAndGet();
    }

    @Override
    public long rewriteCount() {
        return rewriteCount.get();
    }

    @Override
    public Map<Long, LastRecord> lastRecordsOfProducers() {
        lock.lock();
        try {
            return producers.lastRecords();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes no more appends, so that the partition can be handed over; those that it has taken go on. When this returns,
     * {@link #logEndOffset} stands still until {@link #unpark}. False if it has failed, or is parked already.
     */
    @Override
    public boolean park() {
        lock.lock();
        try {
            if (failed || intake != Intake.OPEN) {
                return false;
            }
            forwards.parked();
            intake = Intake.PARKED;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Of a parked partition: appends are better refused than kept, as it is not known when they will be taken. */
    @Override
    public void refuseParked() {
        lock.lock();
        try {
            if (intake == Intake.PARKED) {
                intake = Intake.REFUSING;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Takes appends again: the partition certainly was not handed over. */
    @Override
    public void unpark() {
        lock.lock();
        try {
            intake = Intake.OPEN;
        } finally {
            lock.unlock();
        }
    }

    /** Whether appends had better be kept until the partition takes them again, or is gone. */
    public boolean isParked() {
        return intake == Intake.PARKED && !failed;
    }

    /** Whether all that was appended is acknowledged, and committed in the quorum. */
    @Override
    public boolean isSettled() {
        lock.lock();
        try {
            return !failed
                    && inFlight.isEmpty()
                    && (intake == Intake.OPEN || !forwards.areAwaited())
                    && stream.committedEndOffset() >= stream.endOffset();
        } finally {
            lock.unlock();
        }
    }

    /** The end offset if no append is in flight, otherwise empty. An append that passed its checks before this call counts. */
    public OptionalLong idleEndOffset() {
        lock.lock();
        try {
            return failed || !inFlight.isEmpty() ? OptionalLong.empty() : OptionalLong.of(stream.endOffset());
        } finally {
            lock.unlock();
        }
    }

    /** Ends this ownership: appends in flight fail as not leader, later ones are refused. */
    public void close(boolean deleted) {
        fail(unavailable());
        stream.close(deleted);
    }

    @Override
    public void addHighWatermarkListener(HighWatermarkListener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeHighWatermarkListener(HighWatermarkListener listener) {
        listeners.remove(listener);
    }

    private void checkServing() {
        if (failed) {
            throw unavailable();
        }
        if (intake != Intake.OPEN) {
            throw new NotLeaderOrFollowerException(
                    id.topicPartition() + " is being handed over to another broker; refresh the metadata and retry");
        }
    }

    private NotLeaderOrFollowerException unavailable() {
        return new NotLeaderOrFollowerException(id.topicPartition()
                + " is no longer served by this broker in leader epoch " + leaderEpoch() + "; retry");
    }

    private void completed(Pending pending, @Nullable FreshetException failure) {
        if (failure != null) {
            loseAppends(failure.kind() == ErrorKind.FENCED ? unavailable() : unknownEnd(failure));
            return;
        }
        lock.lock();
        try {
            inFlight.remove(pending);
            if (firstUnstableOffset != Long.MAX_VALUE) {
                producers.onHighWatermark(stream.durableEndOffset());
                firstUnstableOffset = producers.firstUnstableOffset();
            }
        } finally {
            lock.unlock();
        }
        pending.durable.complete(pending.endOffset());
        long highWatermark = stream.durableEndOffset();
        for (HighWatermarkListener listener : listeners) {
            listener.onHighWatermark(this, highWatermark);
        }
    }

    /** The WAL may have written the records or not, so no client may be told that they were refused. */
    private TimeoutException unknownEnd(FreshetException failure) {
        return new TimeoutException(
                "An append to " + id.topicPartition() + " did not become durable: " + failure.getMessage(), failure);
    }

    private void loseAppends(ApiException reason) {
        lock.lock();
        try {
            hasLostAppends = true;
        } finally {
            lock.unlock();
        }
        fail(reason);
    }

    /** @param reason what clients with appends in flight are told */
    private void fail(ApiException reason) {
        List<Pending> lost;
        lock.lock();
        try {
            if (failed) {
                return;
            }
            failed = true;
            lost = new ArrayList<>(inFlight);
            inFlight.clear();
        } finally {
            lock.unlock();
        }
        for (Pending pending : lost) {
            pending.durable.completeExceptionally(reason);
        }
        for (HighWatermarkListener listener : listeners) {
            listener.onFailed(this);
        }
    }

    /** One append on its way into the WAL. */
    private final class Pending extends StreamAppend {
        private final CompletableFuture<Long> durable = new CompletableFuture<>();

        Pending(long baseOffset, long endOffset, long maxTimestampMs, SharedBytes bytes) {
            super(baseOffset, endOffset, maxTimestampMs, bytes);
        }

        @Override
        public void completed(@Nullable FreshetException failure) {
            Partition.this.completed(this, failure);
        }
    }
}
