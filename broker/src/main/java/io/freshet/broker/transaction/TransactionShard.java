// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.partition.OpenTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one partition of {@code __transaction_state}. Each operation reads the current state and returns the change to
 * write, or throws a Kafka exception. {@link #replay} applies changes during both writing and loading. Kafka's coordinator runtime calls it
 * from one thread at a time; reads see durable state.
 */
final class TransactionShard implements CoordinatorShard<TransactionChange> {
    /** Stands for a producer id that was not asked for. */
    static final long NO_SPARE_ID = RecordBatch.NO_PRODUCER_ID;

    private final TimelineHashMap<String, TxnTransitMetadata> transactions;
    private final TimelineHashMap<String, CommitRun> commits;
    /** While loading: the records of each id's current producer id. */
    private Map<String, Span> loaded = new HashMap<>();
    /** The ids whose newest records may have been discarded, each with the producer that was loaded. */
    private final Map<String, ProducerIdAndEpoch> outdated = new HashMap<>();
    /** The ids whose producer id was assigned before records may have been discarded, each with that producer id. */
    private final Map<String, Long> assignedBeforeLoss = new HashMap<>();

    private final LongPredicate precedesLoss;
    private boolean isLoaded;
    private final Time time;
    private final Consumer<List<TransactionChange>> resumeEnding;

    /**
     * @param resumeEnding called once, after loading, with the transactions that are ending or {@link #isInDoubt}
     * @param precedesLoss whether records may have been discarded after the one at an offset
     */
    TransactionShard(
            SnapshotRegistry snapshots,
            Time time,
            Consumer<List<TransactionChange>> resumeEnding,
            LongPredicate precedesLoss) {
        this.commits = new TimelineHashMap<>(snapshots, 0);
        this.precedesLoss = precedesLoss;
        this.transactions = new TimelineHashMap<>(snapshots, 0);
        this.time = time;
        this.resumeEnding = resumeEnding;
    }

    private record Span(long producerId, long firstOffset, long lastOffset) {}

    /** Whether the transaction's outcome is decided and its markers are being sent. */
    static boolean isEnding(TxnTransitMetadata state) {
        return state.txnState() == TransactionState.PREPARE_COMMIT
                || state.txnState() == TransactionState.PREPARE_ABORT;
    }

    /**
     * Whether the transaction has been in progress for longer than its timeout. A start time more than the timeout in the future comes from
     * a wrong clock, and read-committed consumers must not have to wait until then.
     */
    static boolean isLate(TxnTransitMetadata state, long nowMs) {
        return state.txnState() == TransactionState.ONGOING
                && state.txnTimeoutMs() != Integer.MAX_VALUE
                && Math.abs(nowMs - state.txnStartTimestamp()) > state.txnTimeoutMs();
    }

    @Override
    public void replay(long offset, long producerId, short producerEpoch, TransactionChange change) {
        TxnTransitMetadata state = change.state();
        String id = change.transactionalId();
        if (state == null) {
            transactions.remove(id);
            commits.remove(id);
            loaded.remove(id);
            assignedBeforeLoss.remove(id);
            outdated.remove(id);
            return;
        }
        transactions.put(id, state);
        CommitRun run = CommitRun.after(commits.get(id), state);
        if (run != null) {
            commits.put(id, run);
        }
        if (!isLoaded) {
            Span span = loaded.get(id);
            long firstOffset = span != null && span.producerId == state.producerId() ? span.firstOffset : offset;
            loaded.put(id, new Span(state.producerId(), firstOffset, offset));
        }
    }

    @Override
    public void onLoaded(CoordinatorMetadataImage image) {
        List<TransactionChange> ending = new ArrayList<>();
        transactions.forEach((id, state) -> {
            Span span = loaded.get(id);
            if (span != null && precedesLoss.test(span.firstOffset)) {
                assignedBeforeLoss.put(id, span.producerId);
            }
            if (span != null && precedesLoss.test(span.lastOffset)) {
                outdated.put(id, new ProducerIdAndEpoch(state.producerId(), state.producerEpoch()));
            }
            if (isEnding(state) || isInDoubt(id, state)) {
                ending.add(new TransactionChange(id, state));
            }
        });
        isLoaded = true;
        loaded = new HashMap<>();
        resumeEnding.accept(ending);
    }

    /**
     * Whether the transaction must be aborted because discarded records may have ended it. Before version 2, its producer would continue
     * with the same epoch, and its next commit would include records that it had aborted.
     */
    boolean isInDoubt(String id, TxnTransitMetadata state) {
        ProducerIdAndEpoch producer = outdated.get(id);
        return producer != null
                && state.txnState() == TransactionState.ONGOING
                && !state.clientTransactionVersion().supportsEpochBump()
                && producer.producerId == state.producerId()
                && producer.epoch == state.producerEpoch();
    }

    /** The durable status of each of {@code open}. */
    List<TransactionStatus> statusOf(List<OpenTransaction> open, MarkerReceipts receipts, long committedOffset) {
        Map<Long, @Nullable String> ids = new HashMap<>();
        open.forEach(transaction -> ids.put(transaction.producerId(), null));
        forEach(committedOffset, (id, state) -> ids.replace(state.producerId(), id));
        List<TransactionStatus> statuses = new ArrayList<>(open.size());
        for (OpenTransaction transaction : open) {
            String id = ids.get(transaction.producerId());
            TxnTransitMetadata state = id == null ? null : transactions.get(id, committedOffset);
            statuses.add(
                    state == null
                            ? TransactionStatus.UNKNOWN
                            : TransactionStatus.of(
                                    transaction, state, commits.get(id, committedOffset), receipts.after(transaction)));
        }
        return statuses;
    }

    /** A transactional id's state in the form that computes the next one. */
    private static TransactionMetadata machine(String id, TxnTransitMetadata state) {
        return new TransactionMetadata(
                id,
                state.producerId(),
                state.prevProducerId(),
                state.nextProducerId(),
                state.producerEpoch(),
                state.lastProducerEpoch(),
                state.txnTimeoutMs(),
                state.txnState(),
                state.topicPartitions(),
                state.txnStartTimestamp(),
                state.txnLastUpdateTimestamp(),
                state.clientTransactionVersion());
    }

    private static CoordinatorResult<TxnTransitMetadata, TransactionChange> become(String id, TxnTransitMetadata next) {
        return new CoordinatorResult<>(List.of(new TransactionChange(id, next)), next);
    }

    private static CoordinatorResult<TxnTransitMetadata, TransactionChange> stay(TxnTransitMetadata present) {
        return new CoordinatorResult<>(List.of(), present);
    }

    private TxnTransitMetadata require(String id) {
        TxnTransitMetadata present = transactions.get(id);
        if (present == null) {
            throw Errors.INVALID_PRODUCER_ID_MAPPING.exception(
                    "No producer has been initialized with transactional.id " + id);
        }
        if (isInDoubt(id, present)) {
            throw Errors.CONCURRENT_TRANSACTIONS.exception();
        }
        return present;
    }

    private static void checkProducer(TxnTransitMetadata present, long producerId, short epoch) {
        if (present.producerId() != producerId) {
            throw Errors.INVALID_PRODUCER_ID_MAPPING.exception();
        }
        if (present.producerEpoch() != epoch) {
            throw Errors.PRODUCER_FENCED.exception();
        }
    }

    /**
     * Assigns the id to a starting producer and fences the previous one. An ongoing transaction is aborted first; the result is then in
     * state PREPARE_ABORT, and the producer must retry.
     *
     * @param expected the producer's id and epoch, if it is recovering from an error
     * @param level the cluster's transaction version
     * @param spareId a new producer id, or {@link #NO_SPARE_ID}: if one is needed, ProducerIdNeededException asks for it
     * @param lowestUsableId a producer that starts gets a new producer id in place of a lower one
     */
    CoordinatorResult<TxnTransitMetadata, TransactionChange> initProducerId(
            String id,
            int timeoutMs,
            Optional<ProducerIdAndEpoch> expected,
            TransactionVersion level,
            long spareId,
            long lowestUsableId) {
        TxnTransitMetadata present = transactions.get(id);
        TransactionMetadata machine = present == null ? newId(id, timeoutMs, spareId) : machine(id, present);
        if (present != null && isEnding(present)) {
            throw Errors.CONCURRENT_TRANSACTIONS.exception();
        }
        if (expected.isPresent() && !isProducer(machine, expected.get())) {
            throw Errors.PRODUCER_FENCED.exception();
        }
        if (present != null && present.txnState() == TransactionState.ONGOING) {
            return become(id, fenced(machine, level, spareId));
        }
        Optional<Short> epoch = expected.map(producer -> producer.epoch);
        boolean isUsedUp = machine.isProducerEpochExhausted()
                && epoch.map(known -> known == machine.producerEpoch()).orElse(true);
        boolean isOutdated = machine.producerId() < lowestUsableId || hasOutdatedEpoch(id, machine.producerId());
        return become(
                id,
                isUsedUp || (expected.isEmpty() && isOutdated)
                        ? machine.prepareProducerIdRotation(
                                needed(spareId), timeoutMs, time.milliseconds(), expected.isPresent())
                        : machine.prepareIncrementProducerEpoch(timeoutMs, epoch, time.milliseconds()));
    }

    /** Partitions may know higher epochs of this producer id, and would reject its records or take them for duplicates. */
    private boolean hasOutdatedEpoch(String id, long producerId) {
        Long assigned = assignedBeforeLoss.get(id);
        return assigned != null && assigned == producerId;
    }

    private TransactionMetadata newId(String id, int timeoutMs, long spareId) {
        return new TransactionMetadata(
                id,
                needed(spareId),
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_PRODUCER_EPOCH,
                timeoutMs,
                TransactionState.EMPTY,
                Set.of(),
                -1,
                time.milliseconds(),
                TransactionVersion.TV_0);
    }

    private static long needed(long spareId) {
        if (spareId == NO_SPARE_ID) {
            throw new ProducerIdNeededException();
        }
        return spareId;
    }

    /** Whether {@code expected} is the id's current producer, or the one that exhausted its epochs and missed the response. */
    private static boolean isProducer(TransactionMetadata machine, ProducerIdAndEpoch expected) {
        return machine.producerEpoch() == RecordBatch.NO_PRODUCER_EPOCH
                || expected.producerId == machine.producerId()
                || (expected.producerId == machine.prevProducerId()
                        && TransactionMetadata.isEpochExhausted(expected.epoch));
    }

    /** Aborts an ongoing transaction and fences its producer, using an epoch that is never returned to a producer. */
    private TxnTransitMetadata fenced(TransactionMetadata machine, TransactionVersion level, long spareId) {
        if (level.supportsEpochBump()) {
            return aborted(machine, level, nextProducerId(machine, spareId));
        }
        if (machine.producerEpoch() < Short.MAX_VALUE) {
            machine.setProducerEpoch((short) (machine.producerEpoch() + 1));
        }
        machine.setLastProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
        return aborted(machine, TransactionVersion.TV_0, RecordBatch.NO_PRODUCER_ID);
    }

    private TxnTransitMetadata aborted(TransactionMetadata machine, TransactionVersion version, long nextProducerId) {
        return machine.prepareAbortOrCommit(
                TransactionState.PREPARE_ABORT, version, nextProducerId, time.milliseconds(), false);
    }

    /** With version 2 the end of a transaction raises the epoch; who has none left goes on under another id. */
    private static long nextProducerId(TransactionMetadata machine, long spareId) {
        return machine.isProducerEpochExhausted() ? needed(spareId) : RecordBatch.NO_PRODUCER_ID;
    }

    /** Adds partitions to the producer's transaction, and begins one if there is none. */
    CoordinatorResult<TxnTransitMetadata, TransactionChange> addPartitions(
            String id, long producerId, short epoch, Set<TopicPartition> partitions, TransactionVersion clientVersion) {
        TxnTransitMetadata present = require(id);
        if (isEnding(present)) {
            // Before all else: the producer may use an id already that the transaction gets with its end only.
            throw Errors.CONCURRENT_TRANSACTIONS.exception();
        }
        checkProducer(present, producerId, epoch);
        if (present.txnState() == TransactionState.ONGOING
                && present.topicPartitions().containsAll(partitions)) {
            return stay(present);
        }
        return become(id, machine(id, present).prepareAddPartitions(partitions, time.milliseconds(), clientVersion));
    }

    /** Whether the partitions belong to the producer's transaction, as far as that is durable. */
    Map<TopicPartition, Errors> verify(
            String id, long producerId, short epoch, Set<TopicPartition> partitions, long committedOffset) {
        TxnTransitMetadata known = transactions.get(id, committedOffset);
        if (known == null) {
            throw Errors.INVALID_PRODUCER_ID_MAPPING.exception();
        }
        checkProducer(known, producerId, epoch);
        if (isEnding(known)) {
            throw Errors.CONCURRENT_TRANSACTIONS.exception();
        }
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(
                partition, known.topicPartitions().contains(partition) ? Errors.NONE : Errors.TRANSACTION_ABORTABLE));
        return errors;
    }

    /** Decides the transaction's outcome. If the result is not {@link #isEnding}, that was done before. */
    CoordinatorResult<TxnTransitMetadata, TransactionChange> end(
            String id,
            long producerId,
            short epoch,
            TransactionResult result,
            TransactionVersion clientVersion,
            long spareId) {
        TxnTransitMetadata present = require(id);
        TransactionEnd.Verdict verdict = TransactionEnd.evaluate(present, producerId, epoch, result, clientVersion);
        if (verdict == TransactionEnd.Verdict.DONE) {
            return stay(present);
        }
        TransactionMetadata machine = machine(id, present);
        return become(
                id,
                machine.prepareAbortOrCommit(
                        result == TransactionResult.COMMIT
                                ? TransactionState.PREPARE_COMMIT
                                : TransactionState.PREPARE_ABORT,
                        clientVersion.supportsEpochBump() ? clientVersion : TransactionVersion.TV_0,
                        clientVersion.supportsEpochBump()
                                ? nextProducerId(machine, spareId)
                                : RecordBatch.NO_PRODUCER_ID,
                        time.milliseconds(),
                        verdict == TransactionEnd.Verdict.END_WITHOUT_PARTITIONS));
    }

    /** Aborts a transaction that took too long, unless it has ended meanwhile: then the result is null. */
    CoordinatorResult<@Nullable TxnTransitMetadata, TransactionChange> abortLate(
            String id, ProducerIdAndEpoch producer, TransactionVersion level, long spareId) {
        TxnTransitMetadata present = transactions.get(id);
        if (present == null
                || present.txnState() != TransactionState.ONGOING
                || present.producerId() != producer.producerId
                || present.producerEpoch() != producer.epoch) {
            return new CoordinatorResult<>(List.of(), (TxnTransitMetadata) null);
        }
        TxnTransitMetadata next = fenced(machine(id, present), level, spareId);
        return new CoordinatorResult<>(List.of(new TransactionChange(id, next)), next);
    }

    /** All partitions know the outcome of {@code ended}: the id is free for the next transaction. */
    CoordinatorResult<@Nullable Void, TransactionChange> complete(String id, TxnTransitMetadata ended) {
        TxnTransitMetadata present = transactions.get(id);
        if (present == null
                || present.txnState() != ended.txnState()
                || present.producerId() != ended.producerId()
                || present.producerEpoch() != ended.producerEpoch()
                // Before version 2 the next transaction has the same epoch, and a retried completion must not skip its
                // markers.
                || present.txnLastUpdateTimestamp() != ended.txnLastUpdateTimestamp()) {
            return new CoordinatorResult<>(List.of());
        }
        return new CoordinatorResult<>(
                List.of(new TransactionChange(id, machine(id, present).prepareComplete(time.milliseconds()))));
    }

    /** Calls {@code visitor} with each id and its durable state. */
    void forEach(long committedOffset, BiConsumer<String, TxnTransitMetadata> visitor) {
        transactions
                .entrySet(committedOffset)
                .forEach(transaction -> visitor.accept(transaction.getKey(), transaction.getValue()));
    }

    /** The id's durable state. */
    @Nullable
    TxnTransitMetadata find(String id, long committedOffset) {
        return transactions.get(id, committedOffset);
    }

    /** Forgets ids that have done nothing for {@code expirationMs}. */
    CoordinatorResult<@Nullable Void, TransactionChange> expire(long expirationMs) {
        long nowMs = time.milliseconds();
        List<TransactionChange> forgotten = new ArrayList<>();
        transactions.forEach((id, state) -> {
            if (state.txnState().isExpirationAllowed() && state.txnLastUpdateTimestamp() <= nowMs - expirationMs) {
                forgotten.add(new TransactionChange(id, null));
            }
        });
        return new CoordinatorResult<>(forgotten, null, null, true, false);
    }
}
