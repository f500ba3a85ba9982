// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Waiting;
import io.freshet.link.digest.LocalBatches;
import io.freshet.link.digest.RecordComparer;
import io.freshet.link.digest.SourceBroker.Fetched;
import io.freshet.link.digest.SourceBroker.Offset;
import io.freshet.link.digest.SourceBroker.Producers;
import io.freshet.link.digest.SourceBroker.Sequence;
import io.freshet.link.feed.Coordinators.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/**
 * The feed of one partition under one leadership. At most one batch is in flight, and none is sent after a failure until the source's end
 * has been checked. One {@link FeedRound} at a time changes it; any thread may read its {@link #progress}.
 */
final class PartitionFeed {
    /**
     * How long a request with an unknown outcome gets to take effect, counted from when the source responds again. Only for sources that
     * cannot describe their producers; others recognize a duplicate.
     */
    static final long SETTLE_MS = 30_000;

    static final long RETRY_MS = 500;
    static final long IDLE_CHECK_MS = 5_000;

    private static final long APPEND_TIMEOUT_MS = 30_000;
    private static final long MARKER_POLL_MS = 20;
    private static final int IMMEDIATE_MARKER_POLLS = 5;
    private static final int MAX_MARKER_POLLS = 200;
    private static final int MAX_UNREPLICATED_CHECKS = 10;

    private final PartitionLog log;
    private final ToLongFunction<RecordBatch> abortOffsets;
    private final BooleanSupplier isCompacted;
    private final BooleanSupplier isFed;
    private final Clock clock;
    private final FeedProgress progress;
    private final FeedTransactions transactions;
    private final FeedSequences sequences = new FeedSequences();
    private final TailCheck tail = new TailCheck();

    private boolean needsCheck = true;
    private long checkAtMs;
    private long resumeAtMs;
    private Doubt doubt = Doubt.PREVIOUS_LEADER;

    /** The source's producer state does not accept the next batch. */
    private boolean dropsProducer;

    /** Whether the check compares the offset after this cluster's log. */
    private boolean isSourceAhead;

    /** Consecutive checks that could not read that offset. */
    private int unreplicatedChecks;

    private int sentRecords;
    private int sentBytes;

    /** Null if the batch was sent with its own producer. */
    private @Nullable Sequence sentSequence;

    /** Of the marker that the source's coordinator was last asked to write. */
    private long markerOffset = -1;

    private int markerPolls;

    /** Of the abort marker that the last stable offset must pass before the feed continues. */
    private long awaitedAbortOffset = -1;

    record Write(MemoryRecords records, @Nullable String transactionalId) {}

    /** Whether an earlier request with the next batch may still reach the source. */
    private enum Doubt {
        NONE,
        PREVIOUS_LEADER,
        LOST_RESPONSE
    }

    PartitionFeed(
            PartitionLog log,
            ToLongFunction<RecordBatch> abortOffsets,
            BooleanSupplier isCompacted,
            BooleanSupplier isFed,
            Clock clock) {
        this.log = log;
        this.abortOffsets = abortOffsets;
        this.isCompacted = isCompacted;
        this.isFed = isFed;
        this.clock = clock;
        this.progress = new FeedProgress(log, clock);
        this.transactions = new FeedTransactions(log.id());
        this.resumeAtMs = nowMs();
    }

    PartitionLog log() {
        return log;
    }

    TopicPartition id() {
        return log.id().topicPartition();
    }

    FeedProgress progress() {
        return progress;
    }

    /** To be asked after a batch is read: the next leader feeds the same batches, and after a return they come from the source. */
    boolean maySend() {
        return log.acceptsAppends() && isFed.getAsBoolean();
    }

    boolean isDue(long epoch) {
        return !progress.isStopped()
                && nowMs() >= resumeAtMs
                && !transactions.isWaiting()
                && (needsCheck(epoch) || Math.max(progress.fedOffset(), awaitedAbortOffset) < log.lastStableOffset());
    }

    boolean needsCheck(long epoch) {
        return needsCheck || epoch != progress.checkedEpoch() || nowMs() >= checkAtMs;
    }

    /** Applies the response of the source's coordinator, if there is one. */
    void onCoordinatorResponse() {
        try {
            transactions.collect();
        } catch (RuntimeException e) {
            if (FreshetException.of(e).kind() == ErrorKind.INVALID) {
                progress.stop("The batch at offset " + progress.fedOffset() + " belongs to a transaction, and"
                        + " transactions can be written only to a source with Kafka 3.0 or later");
            } else {
                onFailure(e, false);
            }
        }
    }

    boolean needsProducers() {
        return sequences.needsLoad();
    }

    /** To be called before the source's offsets are read. Returns whether the check may go on. */
    boolean onProducers(Producers producers) {
        if (producers.error() != Errors.NONE && producers.error() != Errors.UNSUPPORTED_VERSION) {
            retry(producers.error());
            return false;
        }
        sequences.load(producers.byId(), producers.error() == Errors.NONE);
        return true;
    }

    /** Whether the source's high watermark must be passed to {@link #onMarkerPoll}. */
    boolean awaitsMarker() {
        return markerOffset >= 0 && markerOffset == progress.fedOffset();
    }

    void onMarkerPoll(Offset highWatermark) {
        if (highWatermark.error() != Errors.NONE) {
            retry(highWatermark.error());
        } else if (highWatermark.value() == markerOffset + 1) {
            progress.fed(1, 0);
        } else if (highWatermark.value() != markerOffset) {
            recheck();
        } else if (++markerPolls > MAX_MARKER_POLLS) {
            retry("The source has not written the transaction marker at offset " + markerOffset
                    + "; check its brokers");
        } else if (markerPolls > IMMEDIATE_MARKER_POLLS) {
            resumeAtMs = nowMs() + MARKER_POLL_MS;
        }
    }

    /** Returns whether the source's last record must be passed to {@link #onLastRecord}. */
    boolean onSourceOffsets(long epoch, long start, long highWatermark, long end) {
        long localEnd = log.logEndOffset();
        isSourceAhead = end > localEnd;
        unreplicatedChecks = isSourceAhead && highWatermark <= localEnd ? unreplicatedChecks + 1 : 0;
        if (isSourceAhead && highWatermark > localEnd && start <= localEnd) {
            tail.forget();
            return tail.begin(localEnd, localEnd + 1);
        } else if (isSourceAhead && (highWatermark > localEnd || unreplicatedChecks > MAX_UNREPLICATED_CHECKS)) {
            stopAhead(end);
        } else if (end != highWatermark || end > log.highWatermark()) {
            retry("The records before offset " + end + " are not replicated yet; check the source's replicas");
        } else if (end < progress.fedOffset()) {
            progress.stop("The source was truncated or re-created: it ends at offset " + end + " instead of "
                    + progress.fedOffset());
        } else if (end < log.logStartOffset()) {
            stopMissing(end);
        } else if (tail.begin(Math.max(progress.fedOffset(), Math.max(start, log.logStartOffset())), end)) {
            return true;
        } else {
            checked(epoch, end);
        }
        return false;
    }

    /** Where to fetch from for {@link #onLastRecord}. */
    long lastRecordOffset() {
        return tail.offset();
    }

    /** Begins the local read for {@link #onLastRecord}. */
    CompletableFuture<LocalBatches> readLastRecord() {
        return LocalBatches.start(log, tail.offset(), Math.min(tail.offset() + 1, log.highWatermark()), 1);
    }

    /** Blocks. */
    void onLastRecord(long epoch, long end, Fetched source, CompletableFuture<LocalBatches> read) {
        if (source.error() != Errors.NONE) {
            retry(source.error());
            return;
        }
        if (isSourceAhead) {
            adoptMarker(source.batches(), end);
            return;
        }
        // The cleaner stays below the fed offset, so no later record can have replaced the last one.
        boolean compacts = isCompacted.getAsBoolean();
        RecordComparer comparer = new RecordComparer(
                compacts,
                entry -> compacts
                        && (!entry.record().hasKey()
                                || !entry.record().hasValue()
                                || entry.batch().isTransactional()));
        List<RecordBatch> local = LocalBatches.await(read).batches();
        long offset = tail.offset();
        RecordComparer.Result result = comparer.compare(local, source.batches(), offset, offset + 1);
        if (result.differingOffset() >= 0) {
            stopForeign("The record at offset " + offset + " " + result.difference());
        } else if (tail.skipMarker(source.batches())) {
            needsCheck = true;
        } else {
            checked(epoch, end);
        }
    }

    /**
     * Blocks. A coordinator of the source that fails can repeat the feed's last marker. If this cluster has not used that offset yet, the
     * same marker makes the logs equal again. It ends no transaction here.
     */
    private void adoptMarker(List<RecordBatch> source, long end) {
        long offset = tail.offset();
        RecordBatch marker = source.stream()
                .filter(batch ->
                        batch.baseOffset() == offset && batch.isControlBatch() && ProduceBatches.isDense(batch))
                .findFirst()
                .orElse(null);
        recheck();
        if (log.logEndOffset() != offset || !maySend()) {
            return;
        }
        if (marker == null || log.lastStableOffset() != offset) {
            stopAhead(end);
            return;
        }
        MemoryRecords records = MemoryRecords.withEndTransactionMarker(
                marker.maxTimestamp(),
                marker.producerId(),
                marker.producerEpoch(),
                EndTransactionMarker.deserialize(marker.iterator().next()));
        AppendParams params = new AppendParams(
                AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL, TransactionVersion.TV_0.featureLevel());
        var durable = log.append(records, SharedBytes.unpooled(records.buffer()), params)
                .durable();
        Waiting.forResponse(durable, APPEND_TIMEOUT_MS, "This cluster's storage");
    }

    private void checked(long epoch, long end) {
        if (end != progress.fedOffset() && progress.fedOffset() >= 0) {
            doubt = Doubt.NONE;
            dropsProducer = false;
        }
        needsCheck = false;
        tail.forget();
        checkAtMs = nowMs() + IDLE_CHECK_MS;
        progress.checked(epoch, end);
    }

    /**
     * Blocks. The batch to send now, whose outcome must be passed to {@link #onResponse} or {@link #onFailure}. A transactional batch waits
     * until its transaction has ended here.
     */
    @Nullable
    Write next(Coordinators coordinators) {
        long offset = progress.fedOffset();
        if (needsCheck || progress.isStopped() || awaitsMarker() || offset >= log.lastStableOffset()) {
            return null;
        }
        List<RecordBatch> batches = offset < log.logStartOffset()
                ? List.of()
                : LocalBatches.read(log, offset, log.highWatermark(), 1).batches();
        RecordBatch batch = batches.isEmpty() ? null : batches.get(0);
        long abortOffset = batch != null && batch.isTransactional() && !batch.isControlBatch()
                ? abortOffsets.applyAsLong(batch)
                : -1;
        if (batch == null || batch.baseOffset() > offset || !ProduceBatches.isDense(batch)) {
            stopMissing(offset);
        } else if (batch.baseOffset() < offset) {
            stopForeign("The source ends at offset " + offset + ", inside a batch of this cluster");
        } else if (batch.isControlBatch()) {
            writeMarker(coordinators, batch);
        } else if (abortOffset >= 0) {
            return aborted(coordinators, batch, abortOffset);
        } else if (batch.hasProducerId() && !batch.isTransactional() && !dropsProducer) {
            return write(batch, null, null);
        } else if (!sequences.require()) {
            needsCheck = true;
        } else if (sequences.isSupported()) {
            return write(batch, sequences.next(FeedSequences.PRODUCER_ID, (short) 0), null);
        } else if (doubt == Doubt.LOST_RESPONSE
                || (doubt == Doubt.PREVIOUS_LEADER && batch.partitionLeaderEpoch() != log.leaderEpoch())) {
            doubt = Doubt.NONE;
            needsCheck = true;
            resumeAtMs = nowMs() + SETTLE_MS;
        } else {
            return write(batch, ProduceBatches.NO_PRODUCER, null);
        }
        return null;
    }

    private void writeMarker(Coordinators coordinators, RecordBatch marker) {
        boolean commits = ControlRecordType.parse(marker.iterator().next().key()) == ControlRecordType.COMMIT;
        Session session = openTransaction(coordinators, commits);
        if (session != null) {
            markerOffset = marker.baseOffset();
            markerPolls = 0;
            transactions.end(coordinators, session, commits);
        }
    }

    private @Nullable Write aborted(Coordinators coordinators, RecordBatch batch, long abortOffset) {
        if (!sequences.require()) {
            needsCheck = true;
            return null;
        }
        // The source would time out a transaction that stays open for as long as another producer's does here.
        if (transactions.isIdle(false) && abortOffset >= log.lastStableOffset()) {
            awaitedAbortOffset = abortOffset;
            return null;
        }
        Session session = openTransaction(coordinators, false);
        return session == null
                ? null
                : write(
                        batch,
                        sequences.next(session.producerId(), session.producerEpoch()),
                        session.transactionalId());
    }

    /** Null if a request to the coordinator must complete first. */
    private @Nullable Session openTransaction(Coordinators coordinators, boolean commits) {
        if (!maySend()) {
            return null;
        }
        if (transactions.isRecovered(commits)) {
            return transactions.open(coordinators, commits);
        }
        transactions.recover(coordinators, commits);
        sequences.forget();
        needsCheck = true;
        return null;
    }

    private Write write(RecordBatch batch, @Nullable Sequence sequence, @Nullable String transactionalId) {
        sentRecords = (int) (batch.nextOffset() - batch.baseOffset());
        sentBytes = batch.sizeInBytes();
        sentSequence = sequence;
        return new Write(ProduceBatches.of(batch, sequence, transactionalId != null), transactionalId);
    }

    void onResponse(Offset response) {
        long expected = progress.fedOffset();
        boolean isAccepted = response.error() == Errors.NONE;
        if (isAccepted && response.value() == expected) {
            doubt = Doubt.NONE;
            dropsProducer = false;
            checkAtMs = nowMs() + IDLE_CHECK_MS;
            if (sentSequence != null) {
                sequences.advance(sentSequence, sentRecords);
            }
            progress.fed(sentRecords, sentBytes);
        } else if (sentSequence == null
                && (isAccepted ? response.value() < expected : isAboutProducer(response.error()))) {
            // The clusters expire producers at different times. The check shows whether anything was written.
            dropsProducer = true;
            recheck();
        } else if (isAccepted && response.value() < expected) {
            retry("The source took the batch of offset " + expected + " for a duplicate of offset " + response.value());
        } else if (isAccepted) {
            stopForeign("The source stored the batch of offset " + expected + " at offset " + response.value());
        } else {
            retry(response.error());
        }
    }

    private static boolean isAboutProducer(Errors error) {
        return error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                || error == Errors.DUPLICATE_SEQUENCE_NUMBER
                || error == Errors.UNKNOWN_PRODUCER_ID
                || error == Errors.INVALID_PRODUCER_EPOCH;
    }

    /** @param wasSending whether the failed request contained the batch of {@link #next} */
    void onFailure(Throwable error, boolean wasSending) {
        FreshetException failure = FreshetException.of(error);
        if (wasSending && failure.kind() == ErrorKind.INDETERMINATE) {
            doubt = Doubt.LOST_RESPONSE;
        }
        retry(failure.getMessage()
                + (failure.kind() == ErrorKind.MISSING ? "; create it there to keep the way back" : ""));
    }

    void retry(Errors error) {
        String advice = switch (error) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                "increase the topic's max.message.bytes and segment.bytes there";
            case INVALID_TIMESTAMP -> "increase the topic's limits for message timestamps there";
            case INVALID_RECORD, CORRUPT_MESSAGE -> "give the topic the same cleanup.policy in both clusters";
            case TOPIC_AUTHORIZATION_FAILED -> "allow the link's user to read and write the topic there";
            case CLUSTER_AUTHORIZATION_FAILED -> "grant IdempotentWrite to the link's user there";
            default -> "check its brokers if this persists";
        };
        retry("The source returned " + error + "; " + advice);
    }

    private void recheck() {
        needsCheck = true;
        markerOffset = -1;
        tail.forget();
        sequences.forget();
        transactions.forget();
    }

    private void retry(String problem) {
        recheck();
        resumeAtMs = Math.max(resumeAtMs, nowMs() + RETRY_MS);
        progress.stall(problem);
    }

    private void stopAhead(long end) {
        stopForeign("The source ends at offset " + end + ", but this cluster at " + log.logEndOffset());
    }

    private void stopForeign(String finding) {
        progress.stop(finding + ". Another client probably wrote to the source after the switch: move it to this"
                + " cluster, and recover its records from the source. If there are none, the source timed out a"
                + " transaction of the link or repeated a marker");
    }

    private void stopMissing(long offset) {
        progress.stop("The source needs the records from offset " + offset + ", which this cluster no longer has");
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
