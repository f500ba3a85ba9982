// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.coordinator.CoordinatorElections;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.coordinator.CoordinatorThreads;
import io.freshet.broker.coordinator.DefaultCoordinatorThreads;
import io.freshet.broker.coordinator.LogCoordinatorLoader;
import io.freshet.broker.coordinator.LogPartitionWriter;
import io.freshet.broker.partition.OpenTransaction;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.producerid.ProducerIds;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.ProducerIdSpaces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the transactions whose ids map to the partitions of {@code __transaction_state} that this broker leads.
 *
 * <p>A transaction ends in three steps. First, its outcome is written. Second, the producer gets its response and markers are sent to all
 * partitions. Third, once all have them, the completion is written and the id is free for the next transaction. A broker that takes over
 * the partition resumes at the second step.
 *
 * <p>Thread-safe; nothing blocks. Futures fail with Kafka's exceptions.
 */
public final class TransactionCoordination implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordination.class);
    private static final String NAME = "transaction-coordinator";

    private static final long COMPLETION_RETRY_MS = 1_000;

    private static final String TIMED_OUT = "it timed out";
    private static final String IN_DOUBT =
            "its outcome may be among the discarded records of " + Topic.TRANSACTION_STATE_TOPIC_NAME;

    private final CoordinatorParts parts;
    private final CoordinatorElections elections;
    private final TransactionSettings settings;
    private final ProducerIds producerIds;
    private final CoordinatorThreads threads;
    private final CoordinatorRuntime<TransactionShard, TransactionChange> runtime;
    /** The current term of each partition that is coordinated here. */
    private final Map<Integer, TransactionTerm> terms = new ConcurrentHashMap<>();

    private final EndingTransactions ending;
    private final List<Cancellable> repeated = new ArrayList<>();
    private volatile @Nullable MarkerDelivery markers;
    private volatile boolean closed;

    public TransactionCoordination(CoordinatorParts parts, ProducerIds producerIds) {
        this(parts, producerIds, new DefaultCoordinatorThreads(NAME, parts.time()));
    }

    /** @param threads closed with this */
    public TransactionCoordination(CoordinatorParts parts, ProducerIds producerIds, CoordinatorThreads threads) {
        this.parts = parts;
        this.elections = new CoordinatorElections(
                Topic.TRANSACTION_STATE_TOPIC_NAME, parts.partitions(), this::elect, this::resign);
        this.settings = new TransactionSettings(parts.config());
        this.producerIds = producerIds;
        this.threads = threads;
        this.ending = new EndingTransactions(parts.scheduler());
        this.runtime = runtime();
    }

    private CoordinatorRuntime<TransactionShard, TransactionChange> runtime() {
        LogContext context = new LogContext("[TransactionCoordinator id=" + parts.nodeId() + "] ");
        CoordinatorRuntimeMetrics metrics =
                new CoordinatorRuntimeMetricsImpl(parts.metrics(), NAME + "-metrics", false);
        TransactionRecords records = new TransactionRecords(this::level);
        return new CoordinatorRuntime.Builder<TransactionShard, TransactionChange>()
                .withLogPrefix("TransactionCoordinator id=" + parts.nodeId())
                .withLogContext(context)
                .withTime(parts.time())
                .withTimer(threads.timer())
                .withEventProcessor(threads.events(metrics))
                .withExecutorService(threads.background())
                .withLoader(new LogCoordinatorLoader<>(
                        elections, records, threads.loading(), parts.scheduler(), parts.time()))
                .withPartitionWriter(new LogPartitionWriter(
                        parts.partitions(),
                        parts.topicConfigs(),
                        (producer, partitions, support) -> CompletableFuture.failedFuture(
                                new IllegalStateException("Transaction state does not support transactional writes")),
                        elections::onFailed))
                .withCoordinatorShardBuilderSupplier(
                        () -> new TransactionShardBuilder(this::resume, this::precedesLoss))
                .withWriteTimeout(Duration.ofMillis(settings.writeTimeoutMs()))
                .withCoordinatorRuntimeMetrics(metrics)
                .withCoordinatorMetrics(new NoShardMetrics())
                .withSerializer(records)
                .withCachedBufferMaxBytesSupplier(() -> 1 << 20)
                .build();
    }

    /** Begins to serve the partitions that this broker leads, and will lead. */
    public void start(MarkerDelivery delivery) {
        markers = delivery;
        elections.follow(partitionCount());
        repeated.add(parts.scheduler().scheduleRepeatedly(settings.abortIntervalMs(), this::check));
        repeated.add(parts.scheduler().scheduleRepeatedly(settings.expiryIntervalMs(), this::expire));
    }

    private void elect(int partition, int leaderEpoch) {
        if (!closed) {
            terms.put(partition, new TransactionTerm(leaderEpoch));
            runtime.scheduleLoadOperation(partition(partition), leaderEpoch);
        }
    }

    private void resign(int partition, int leaderEpoch) {
        if (!closed) {
            terms.remove(partition);
            // What was loaded under an older epoch than this one is dropped, what a newer election has loaded stays.
            runtime.scheduleUnloadOperation(partition(partition), OptionalInt.of(leaderEpoch + 1));
        }
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, number);
    }

    /** Partitions of {@code __transaction_state} as created, or as they will be. */
    private int partitionCount() {
        TopicImage topic = parts.metadata().image().topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        return topic == null ? settings.topicPartitions() : topic.partitions().size();
    }

    /** The partition of {@code __transaction_state} that {@code transactionalId} belongs to. */
    public int partitionFor(String transactionalId) {
        return Utils.abs(transactionalId.hashCode()) % partitionCount();
    }

    public TransactionSettings settings() {
        return settings;
    }

    /** The clock of transactions' timestamps. */
    long nowMs() {
        return parts.time().milliseconds();
    }

    /** The level of transactions that the whole cluster has. */
    private TransactionVersion level() {
        return TransactionVersion.fromFeatureLevel(parts.metadata()
                .image()
                .features()
                .finalizedVersions()
                .getOrDefault(TransactionVersion.FEATURE_NAME, (short) 0));
    }

    /**
     * Gives a transactional id to the producer that asks, and fences the one before.
     *
     * @param expected what the producer knows of itself, if it goes on after an error
     */
    public CompletableFuture<ProducerIdAndEpoch> initProducerId(
            String id, int timeoutMs, Optional<ProducerIdAndEpoch> expected) {
        return writeWithSpareId(
                        "init-producer-id",
                        id,
                        spare -> shard -> shard.initProducerId(
                                id,
                                timeoutMs,
                                expected,
                                level(),
                                spare,
                                ProducerIdSpaces.currentStart(parts.metadata().image())))
                .thenApply(state -> {
                    if (TransactionShard.isEnding(state)) {
                        deliver(id);
                        throw new ConcurrentTransactionsException(
                                "The ongoing transaction of transactional id " + id + " is being aborted; retry");
                    }
                    return new ProducerIdAndEpoch(state.producerId(), state.producerEpoch());
                });
    }

    /** Adds partitions to the producer's transaction; waits a moment if the one before is still ending. */
    public CompletableFuture<Void> addPartitions(
            String id, ProducerIdAndEpoch producer, Set<TopicPartition> partitions, TransactionVersion clientVersion) {
        return ending.whenFree(
                id,
                () -> write(
                                "add-partitions",
                                id,
                                shard -> shard.addPartitions(
                                        id, producer.producerId, producer.epoch, partitions, clientVersion))
                        .thenApply(state -> null));
    }

    /** Whether partitions belong to the producer's transaction, each with its error. */
    CompletableFuture<Map<TopicPartition, Errors>> verify(
            String id, ProducerIdAndEpoch producer, Set<TopicPartition> partitions) {
        return runtime.scheduleReadOperation(
                "verify-partitions",
                partition(partitionFor(id)),
                (shard, committed) -> shard.verify(id, producer.producerId, producer.epoch, partitions, committed));
    }

    /** Whether this broker has the state of the id, but may not serve it, because another broker may have taken its place. */
    boolean isSuspended(String id) {
        return parts.partitions()
                .ownedLog(partition(partitionFor(id)))
                .filter(log -> !parts.partitions().mayServe(log))
                .isPresent();
    }

    /** Ends the producer's transaction. Completes with what the producer is to use from now on, once the outcome is durable. */
    public CompletableFuture<ProducerIdAndEpoch> end(
            String id, ProducerIdAndEpoch producer, TransactionResult result, TransactionVersion clientVersion) {
        return writeWithSpareId(
                        "end-transaction",
                        id,
                        spare -> shard ->
                                shard.end(id, producer.producerId, producer.epoch, result, clientVersion, spare))
                .thenApply(state -> {
                    if (TransactionShard.isEnding(state)) {
                        deliver(id);
                    }
                    return clientVersion.supportsEpochBump() ? nextProducer(state) : ProducerIdAndEpoch.NONE;
                });
    }

    private static ProducerIdAndEpoch nextProducer(TxnTransitMetadata state) {
        return TransactionShard.isEnding(state) && state.nextProducerId() >= 0
                ? new ProducerIdAndEpoch(state.nextProducerId(), (short) 0)
                : new ProducerIdAndEpoch(state.producerId(), state.producerEpoch());
    }

    /** After a load: the partitions of these transactions may not all know the end. */
    private void resume(int partition, List<TransactionChange> unfinished) {
        for (TransactionChange transaction : unfinished) {
            TxnTransitMetadata state = transaction.state();
            if (state != null && TransactionShard.isEnding(state)) {
                deliver(transaction.transactionalId());
            } else if (state != null) {
                abort(transaction.transactionalId(), state, IN_DOUBT);
            }
        }
    }

    private boolean precedesLoss(int partition, long offset) {
        return parts.partitions().ownedLog(partition(partition)).orElse(null) instanceof PartitionQueries log
                && TransactionTerm.isLossBetween(log.epochAt(offset).orElse(log.leaderEpoch()), log.leaderEpoch());
    }

    private void deliver(String id) {
        ending.enqueue(id, release -> deliverCurrent(id, release));
    }

    /** Reads the state after the term, so that an outcome is never delivered under a later term than the one that holds it. */
    private CompletableFuture<@Nullable Void> deliverCurrent(String id, Runnable release) {
        int partition = partitionFor(id);
        TransactionTerm term = terms.get(partition);
        MarkerDelivery delivery = markers;
        if (term == null || delivery == null) {
            return CompletableFuture.completedFuture(null); // The next coordinator delivers it.
        }
        MarkerDelivery.Mandate mandate = () -> !closed && terms.get(partition) == term;
        return find(id).exceptionally(notLoaded -> Optional.empty()).thenCompose(state -> {
            TxnTransitMetadata ended = state.filter(TransactionShard::isEnding).orElse(null);
            if (ended == null) {
                return CompletableFuture.completedFuture(null);
            }
            return delivery.deliver(id, ended, term.leaderEpoch(), mandate)
                    .thenCompose(known ->
                            known ? complete(id, ended, mandate, release) : CompletableFuture.completedFuture(null));
        });
    }

    /**
     * Retries as long as it is this coordinator's task: until then the id cannot be used.
     *
     * @param release called inside the operation, so that the additions that it queues share the completion's batch. They follow the
     *     completion in the log, so none is acknowledged before the completion is durable.
     */
    private CompletableFuture<@Nullable Void> complete(
            String id, TxnTransitMetadata ended, MarkerDelivery.Mandate mandate, Runnable release) {
        return this.<@Nullable Void>write("complete-transaction", id, shard -> {
                    release.run();
                    return shard.complete(id, ended);
                })
                .exceptionallyCompose(error -> {
                    if (!mandate.holds()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    LOG.info(
                            "Failed to write the completed transaction state of transactional id {}; retrying",
                            id,
                            error);
                    CompletableFuture<@Nullable Void> later = new CompletableFuture<>();
                    parts.scheduler().schedule(COMPLETION_RETRY_MS, () -> later.complete(null));
                    return later.thenCompose(now -> complete(id, ended, mandate, release));
                });
    }

    /**
     * Aborts timed-out transactions, and sends markers for which no delivery is in progress, because an outcome may become durable after
     * its request has timed out.
     */
    private void check() {
        if (!parts.partitions().mayCoordinate(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            return;
        }
        long nowMs = parts.time().milliseconds();
        runtime.scheduleReadAllOperation("check-transactions", (shard, committed) -> {
            shard.forEach(committed, (id, state) -> {
                if (TransactionShard.isLate(state, nowMs)) {
                    abort(id, state, TIMED_OUT);
                } else if (shard.isInDoubt(id, state)) {
                    abort(id, state, IN_DOUBT);
                } else if (TransactionShard.isEnding(state) && !ending.contains(id)) {
                    deliver(id);
                }
            });
            return committed;
        });
    }

    private void abort(String id, TxnTransitMetadata ongoing, String reason) {
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(ongoing.producerId(), ongoing.producerEpoch());
        this.<@Nullable TxnTransitMetadata>writeWithSpareId(
                        "abort-late-transaction", id, spare -> shard -> shard.abortLate(id, producer, level(), spare))
                .whenComplete((state, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "The transaction of transactional id {} must be aborted because {}, but could not be aborted yet: {}",
                                id,
                                reason,
                                FreshetException.unwrap(failure).getMessage());
                    } else if (state != null) {
                        LOG.info("Aborting the transaction of transactional id {} because {}", id, reason);
                        deliver(id);
                    }
                });
    }

    private void expire() {
        runtime.scheduleWriteAllOperation("expire-transactional-ids", shard -> shard.expire(settings.idExpirationMs()))
                .forEach(done -> done.exceptionally(failure -> {
                    LOG.debug("Failed to expire inactive transactional ids", failure);
                    return null;
                }));
    }

    /** Sees each id of this coordinator with its durable state. */
    interface Visitor {
        void visit(String id, TxnTransitMetadata state);
    }

    /** Completes when {@code visitor} has seen all; it is called by one thread at a time for each partition. */
    CompletableFuture<Void> forEach(Visitor visitor) {
        List<CompletableFuture<@Nullable Void>> all =
                runtime.scheduleReadAllOperation("list-transactions", (shard, committed) -> {
                    shard.forEach(committed, visitor::visit);
                    return null;
                });
        return CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]));
    }

    /** Looks for the producers of transactions that are open in partitions. Never fails. */
    CompletableFuture<StatusReport> statusOf(List<OpenTransaction> open) {
        StatusReport nothing = StatusReport.empty(open.size());
        CompletableFuture<StatusReport> all = CompletableFuture.completedFuture(nothing);
        MarkerDelivery delivery = markers;
        if (delivery == null) {
            return all;
        }
        for (var term : new TreeMap<>(terms).entrySet()) {
            int number = term.getKey();
            CompletableFuture<StatusReport> report = runtime.scheduleReadOperation(
                            "transaction-status",
                            partition(number),
                            (shard, committed) -> shard.statusOf(open, delivery.receipts(), committed))
                    .handle((statuses, failure) -> failure == null && isCurrent(number, term.getValue())
                            ? new StatusReport(Set.of(number), statuses)
                            : nothing);
            all = all.thenCombine(report, StatusReport::merge);
        }
        return all;
    }

    /** False if another broker may have become the coordinator, and may know of newer transactions. An extended lease does not rule that out. */
    private boolean isCurrent(int partition, TransactionTerm term) {
        return parts.partitions()
                        .log(partition(partition))
                        .filter(PartitionLog::acceptsAppends)
                        .isPresent()
                && parts.partitions().mayServe()
                && terms.get(partition) == term;
    }

    /** The durable state of one id; empty if it is not known. */
    CompletableFuture<Optional<TxnTransitMetadata>> find(String id) {
        return runtime.scheduleReadOperation(
                "describe-transaction",
                partition(partitionFor(id)),
                (shard, committed) -> Optional.ofNullable(shard.find(id, committed)));
    }

    private interface Operation<T extends @Nullable Object>
            extends CoordinatorRuntime.CoordinatorWriteOperation<TransactionShard, T, TransactionChange> {
        @Override
        CoordinatorResult<T, TransactionChange> generateRecordsAndResult(TransactionShard shard);
    }

    private <T extends @Nullable Object> CompletableFuture<T> write(String name, String id, Operation<T> operation) {
        return runtime.scheduleWriteOperation(name, partition(partitionFor(id)), operation);
    }

    /** Few operations need a new producer id, which may have to come from the quorum first. */
    private <T extends @Nullable Object> CompletableFuture<T> writeWithSpareId(
            String name, String id, Function<Long, Operation<T>> operation) {
        return write(name, id, operation.apply(TransactionShard.NO_SPARE_ID))
                .exceptionallyCompose(error -> FreshetException.unwrap(error) instanceof ProducerIdNeededException
                        ? producerIds.take().thenCompose(spare -> write(name, id, operation.apply(spare)))
                        : CompletableFuture.failedFuture(error));
    }

    /** Stops the coordinator and its threads. Requests in flight get an error response. */
    @Override
    public void close() {
        closed = true;
        repeated.forEach(Cancellable::cancel);
        Utils.closeQuietly(runtime, NAME);
        threads.close();
    }
}
