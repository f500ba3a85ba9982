// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StateBlock;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LastRecord;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.apache.kafka.storage.internals.log.VerificationStateEntry;

/**
 * What a partition knows of its idempotent and transactional producers, by Kafka's own state machine. Every method needs
 * the partition's lock: the partition is the single writer.
 */
final class ProducerStates {
    private static final int MAX_TRANSACTION_TIMEOUT_MS = 15 * 60 * 1000;

    static final AppendParams REPLAYED =
            new AppendParams(AppendOrigin.REPLICATION, VerificationGuard.SENTINEL, TransactionVersion.TV_UNKNOWN);

    private final ProducerStateManager manager;
    private final Clock clock;
    private final List<AbortedTransaction> aborted = new ArrayList<>();

    private final ProducerChanges changes = new ProducerChanges();
    private final TransactionHolds holds;
    private boolean enforcesHolds;
    private long undeletedEndOffset;

    ProducerStates(TopicPartition partition, ProducerStateManagerConfig config, Clock clock) {
        this.clock = clock;
        this.holds = new TransactionHolds(partition);
        try {
            // The directory is never made nor read: snapshots live in segment trailers.
            this.manager = new ProducerStateManager(
                    partition,
                    new File("producer-state-is-not-kept-in-files"),
                    MAX_TRANSACTION_TIMEOUT_MS,
                    config,
                    new KafkaTime(clock));
        } catch (IOException e) {
            throw FreshetException.of(e);
        }
    }

    /** What an append will change once it has been handed to the stream. */
    record Change(Map<Long, ProducerAppendInfo> producers, List<CompletedTxn> completed, boolean isVerified) {
        static final Change NONE = new Change(Map.of(), List.of(), false);
    }

    /** Since the batches below this offset, producers may have written to another topic of this name, or restarted their sequences. */
    void undeletedAt(long endOffset) {
        undeletedEndOffset = endOffset;
    }

    /** Whether the producer's next sequence is known. */
    boolean knows(long producerId) {
        ProducerStateEntry known = manager.activeProducers().get(producerId);
        return known != null && !predatesUndelete(known.lastDataOffset());
    }

    private boolean predatesUndelete(long offset) {
        return offset >= 0 && offset < undeletedEndOffset;
    }

    /** A producer's first batch after an undelete may have any sequence, which Kafka permits only for replication. */
    private AppendOrigin originForChecks(RecordBatch batch, AppendOrigin origin) {
        if (undeletedEndOffset == 0 || origin != AppendOrigin.CLIENT) {
            return origin;
        }
        ProducerStateEntry known = manager.activeProducers().get(batch.producerId());
        return known != null
                        && predatesUndelete(known.lastDataOffset())
                        && batch.producerEpoch() >= known.producerEpoch()
                ? AppendOrigin.REPLICATION
                : origin;
    }

    /** The first append of {@code batch}, if it is one of its producer's last five batches. Across an undelete, the timestamp must match too. */
    Optional<BatchMetadata> duplicate(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return Optional.empty();
        }
        Optional<ProducerStateEntry> entry = manager.lastEntry(batch.producerId());
        if (entry.isEmpty() || entry.get().producerEpoch() != batch.producerEpoch()) {
            return Optional.empty();
        }
        for (BatchMetadata known : entry.get().batchMetadata()) {
            if (known.firstSeq() == batch.baseSequence()
                    && known.lastSeq() == batch.lastSequence()
                    && (!predatesUndelete(known.lastOffset()) || known.timestamp() == batch.maxTimestamp())) {
                return Optional.of(known);
            }
        }
        return Optional.empty();
    }

    /** Checks epochs and sequences of batches that already carry their offsets. Throws Kafka's exceptions; changes nothing. */
    Change prepare(MemoryRecords records, AppendParams params) {
        AppendOrigin origin = params.origin();
        Map<Long, ProducerAppendInfo> producers = null;
        List<CompletedTxn> completed = new ArrayList<>(0);
        boolean isVerified = false;
        for (MutableRecordBatch batch : records.batches()) {
            if (!batch.hasProducerId()) {
                continue;
            }
            if (batch.isTransactional() && origin != AppendOrigin.REPLICATION) {
                checkTransaction(batch, params.guard());
                checkHolds(batch, params);
                isVerified |= endsVerification(batch);
            }
            if (producers == null) {
                producers = new HashMap<>();
            }
            ProducerAppendInfo info = producers.computeIfAbsent(
                    batch.producerId(), id -> manager.prepareUpdate(id, originForChecks(batch, origin)));
            Optional<LogOffsetMetadata> first =
                    batch.isTransactional() ? Optional.of(new LogOffsetMetadata(batch.baseOffset())) : Optional.empty();
            info.append(batch, first, params.transactionVersion()).ifPresent(completed::add);
        }
        return producers == null ? Change.NONE : new Change(producers, completed, isVerified);
    }

    /**
     * The first data of a transaction come with the guard of a verification, later ones belong to a transaction that this
     * partition knows. Anything else would begin a transaction that its coordinator never ends. The error is
     * retriable, because a valid request also lacks the guard if the partition was reopened or created while it waited.
     */
    private void checkTransaction(RecordBatch batch, VerificationGuard guard) {
        if (hasTransaction(batch.producerId(), batch.producerEpoch())) {
            return;
        }
        checkEpoch(batch.producerId(), batch.producerEpoch());
        VerificationStateEntry verification = manager.verificationStateEntry(batch.producerId());
        VerificationGuard expected =
                verification == null ? VerificationGuard.SENTINEL : verification.verificationGuard();
        if (manager.producerStateManagerConfig().transactionVerificationEnabled()
                && !batch.isControlBatch()
                && !expected.verify(guard)) {
            throw new NotEnoughReplicasException("The transaction of producer " + batch.producerId() + " with epoch "
                    + batch.producerEpoch() + " must be verified with its coordinator again; retry");
        }
    }

    private void checkHolds(RecordBatch batch, AppendParams params) {
        ProducerStateEntry known = enforcesHolds ? manager.activeProducers().get(batch.producerId()) : null;
        if (known == null) {
            return;
        }
        holds.check(batch, known, params.transactionVersion());
        if (!batch.isControlBatch() && !manager.producerStateManagerConfig().transactionVerificationEnabled()) {
            holds.checkLegacyProducer(batch.producerId()); // Such producers do not pass through beginVerification.
        }
    }

    private void checkEpoch(long producerId, short epoch) {
        ProducerStateEntry known = manager.activeProducers().get(producerId);
        if (known != null && epoch < known.producerEpoch()) {
            throw new InvalidProducerEpochException("Epoch " + epoch + " of producer " + producerId
                    + " is stale; the last seen epoch is " + known.producerEpoch());
        }
    }

    private boolean hasTransaction(long producerId, short epoch) {
        ProducerStateEntry known = manager.activeProducers().get(producerId);
        return known != null && known.currentTxnFirstOffset().isPresent() && known.producerEpoch() == epoch;
    }

    /** With transactions of version 2 a marker has the epoch of the next transaction, whose verification may have begun. */
    private boolean endsVerification(RecordBatch batch) {
        VerificationStateEntry verification = manager.verificationStateEntry(batch.producerId());
        if (verification != null
                && verification.epoch() > batch.producerEpoch()
                && holds.isResolving(batch.producerId())) {
            return false; // The marker replaces a lost one, and the verification belongs to a later transaction.
        }
        return verification != null
                && !(batch.isControlBatch()
                        && verification.supportsEpochBump()
                        && verification.epoch() == batch.producerEpoch());
    }

    /** {@link PartitionLog#beginVerification}. */
    VerificationGuard beginVerification(long producerId, short epoch, int sequence, boolean addsPartitions) {
        checkEpoch(producerId, epoch);
        if (!addsPartitions) {
            holds.checkLegacyProducer(producerId);
        }
        return hasTransaction(producerId, epoch)
                ? VerificationGuard.SENTINEL
                : manager.maybeCreateVerificationStateEntry(producerId, sequence, epoch, addsPartitions)
                        .verificationGuard();
    }

    void apply(Change change, long endOffset) {
        change.producers().values().forEach(manager::update);
        changes.add(change.producers().keySet());
        if (change.isVerified()) {
            change.producers().keySet().forEach(manager::clearVerificationStateEntry);
        }
        for (CompletedTxn transaction : change.completed()) {
            if (transaction.isAborted()) {
                aborted.add(new AbortedTransaction(
                        transaction.producerId(),
                        transaction.firstOffset(),
                        transaction.lastOffset(),
                        manager.lastStableOffset(transaction)));
            }
            manager.completeTxn(transaction);
            holds.verified(transaction.producerId());
        }
        manager.updateMapEndOffset(endOffset);
    }

    /** Replays batches read back from the WAL. */
    void replay(MemoryRecords records) {
        Change change = prepare(records, REPLAYED);
        long end = 0;
        for (MutableRecordBatch batch : records.batches()) {
            end = batch.nextOffset();
        }
        apply(change, end);
    }

    void forgetAll() {
        changes.reset();
        manager.activeProducers().keySet().forEach(holds::verified);
        try {
            manager.truncateFullyAndStartAt(manager.mapEndOffset());
        } catch (IOException e) {
            throw FreshetException.of(e);
        }
    }

    void load(byte[] snapshot) {
        ProducerSnapshots.read(snapshot, manager);
    }

    /** Loads the newest block first, because the first entry of a producer counts. The summary replaces blocks that were lost. */
    void load(SegmentCheckpoint checkpoint) {
        List<StateBlock> blocks = checkpoint.stateBlocks();
        for (int i = blocks.size() - 1; i >= 0; i--) {
            load(((StateBlock.Loaded) blocks.get(i)).bytes());
        }
        load(checkpoint.producerState());
    }

    byte[] snapshot(long cleanedEndOffset, long fillersEndOffset) {
        return ProducerSnapshots.write(
                withFillers(manager.activeProducers().values(), fillersEndOffset), cleanedEndOffset);
    }

    /** What a trailer contains instead of the {@link #snapshot} if the segment has a state block. */
    byte[] summary(long cleanedEndOffset, long fillersEndOffset) {
        long maxId = Collections.max(manager.activeProducers().keySet());
        List<ProducerStateEntry> entries = manager.activeProducers().values().stream()
                .filter(producer -> producer.producerId() == maxId
                        || producer.currentTxnFirstOffset().isPresent())
                .toList();
        return ProducerSnapshots.write(withFillers(entries, fillersEndOffset), cleanedEndOffset, 1);
    }

    private static List<ProducerStateEntry> withFillers(
            Collection<ProducerStateEntry> producers, long fillersEndOffset) {
        List<ProducerStateEntry> entries = new ArrayList<>();
        if (fillersEndOffset > 0) {
            entries.add(ProducerSnapshots.fillersEntry(fillersEndOffset));
        }
        entries.addAll(producers);
        return entries;
    }

    /** The state block for a segment that ends at {@code endOffset}; none if there are at most {@code maxInlineProducers}. */
    List<StateBlock> nextStateBlock(long endOffset, boolean mayExtend, int maxInlineProducers) {
        boolean isInline = manager.activeProducers().size() <= maxInlineProducers;
        if (isInline || !mayExtend) {
            changes.reset();
        }
        return isInline ? List.of() : List.of(changes.nextBlock(manager.activeProducers(), endOffset));
    }

    /** What key compaction must keep of each producer: its last data batch, or if it has none the marker of its epoch. */
    Map<Long, LastRecord> lastRecords() {
        Map<Long, LastRecord> last = new HashMap<>();
        manager.activeProducers().forEach((producerId, entry) -> {
            long offset = entry.lastDataOffset();
            last.put(
                    producerId,
                    new LastRecord(
                            offset >= 0 ? OptionalLong.of(offset) : OptionalLong.empty(), entry.producerEpoch()));
        });
        return last;
    }

    void onHighWatermark(long highWatermark) {
        manager.onHighWatermarkUpdated(highWatermark);
    }

    /** First offset of the oldest transaction whose outcome is not yet below the high watermark; MAX_VALUE if none. */
    long firstUnstableOffset() {
        return manager.firstUnstableOffset().map(offset -> offset.messageOffset).orElse(Long.MAX_VALUE);
    }

    /** Aborted transactions since opening that end at or above {@code fromOffset}; older ones are forgotten. */
    List<AbortedTransaction> abortedFrom(long fromOffset) {
        aborted.removeIf(transaction -> transaction.lastOffset() < fromOffset);
        return List.copyOf(aborted);
    }

    void expire() {
        manager.removeExpiredProducers(clock.wallMs());
    }

    List<ProducerStateEntry> active() {
        return List.copyOf(manager.activeProducers().values());
    }

    /** Holds all open transactions until their coordinators confirm them. */
    void requireVerification() {
        enforcesHolds = true;
        withOpenTransaction().forEach(producer -> holds.requireVerification(producer.producerId()));
    }

    TransactionHolds holds() {
        return holds;
    }

    List<ProducerStateEntry> withOpenTransaction() {
        return firstUnstableOffset() == Long.MAX_VALUE
                ? List.of()
                : manager.activeProducers().values().stream()
                        .filter(producer -> producer.currentTxnFirstOffset().isPresent())
                        .toList();
    }

    Optional<ProducerStateEntry> withOpenTransaction(long producerId) {
        return manager.lastEntry(producerId)
                .filter(producer -> producer.currentTxnFirstOffset().isPresent());
    }

    static ProducerState describe(ProducerStateEntry entry) {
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
}
