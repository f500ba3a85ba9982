// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.partition.OpenTransaction;
import io.freshet.broker.partition.OpenTransactions;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.MetadataNode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions that are open in this broker's partitions although no coordinator will send their marker. They arise when records
 * of the partition or of {@code __transaction_state} are discarded. Such a transaction is committed if its coordinator can prove that
 * outcome, and aborted otherwise.
 *
 * <p>A partition's transactions are checked when it opens, after an unclean election of {@code __transaction_state}, and periodically
 * while they stay open. Safe for use by many threads; nothing blocks.
 */
public final class TransactionReconciler
        implements PartitionLogs.LeadershipListener, MetadataNode.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionReconciler.class);
    static final long SWEEP_INTERVAL_MS = 5_000;
    private static final Backoff BACKOFF = new Backoff(50, 1_000);
    /** Keeps a query below about 1 MB. */
    private static final int MAX_QUERY_TRANSACTIONS = 4_096;

    private final Supplier<Collection<Partition>> partitions;
    private final StatusQueries coordinators;
    private final MarkerWriter markers;
    private final Scheduler scheduler;
    private final Counter committed;
    private final Counter aborted;
    // The remaining fields are guarded by this object.
    /** Partitions that may have unverified transactions. */
    private final Set<Partition> pending = new LinkedHashSet<>();
    /** The log end offsets at the previous sweep. */
    private Map<Partition, Long> sweptEnds = Map.of();

    private @Nullable Cancellable sweeps;
    private @Nullable Cancellable nextRound;
    private int rounds;
    private boolean isClosed;

    /** @param partitions the open partitions of this broker */
    public TransactionReconciler(
            Supplier<Collection<Partition>> partitions,
            StatusQueries coordinators,
            MarkerWriter markers,
            Scheduler scheduler,
            MeterRegistry meters) {
        this.partitions = partitions;
        this.coordinators = coordinators;
        this.markers = markers;
        this.scheduler = scheduler;
        this.committed = meters.counter("freshet.transactions.reconciled", "outcome", "commit");
        this.aborted = meters.counter("freshet.transactions.reconciled", "outcome", "abort");
    }

    private record Candidate(Partition partition, OpenTransaction transaction) {}

    /**
     * A sweep asks only about transactions that are older than a broker session. A coordinator whose session was revoked can still hold
     * its lease, but not for long enough to be asked about a transaction that began at its successor.
     */
    public void start(long sessionTimeoutMs) {
        markers.partitions().addLeadershipListener(this);
        coordinators.metadata().addListener(this);
        synchronized (this) {
            sweeps = scheduler.scheduleRepeatedly(Math.max(SWEEP_INTERVAL_MS, sessionTimeoutMs), this::sweep);
        }
    }

    @Override
    public void onOpened(PartitionLog log) {
        if (log instanceof Partition partition
                && !partition.openTransactions().unverified().isEmpty()) {
            verifySoon(partition);
        }
    }

    @Override
    public void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted) {}

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        TopicImage before = delta.image().topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        TopicDelta changes = before == null || delta.topicsDelta() == null
                ? null
                : delta.topicsDelta().changedTopic(before.id());
        if (before == null || changes == null) {
            return;
        }
        boolean hasLostState = changes.partitionChanges().entrySet().stream().anyMatch(change -> {
            PartitionRegistration old = before.partitions().get(change.getKey());
            return old != null && TransactionTerm.isLossBetween(old.leaderEpoch, change.getValue().leaderEpoch);
        });
        if (hasLostState) {
            for (Partition partition : partitions.get()) {
                partition.openTransactions().requireVerification();
                onOpened(partition);
            }
        }
    }

    private synchronized void verifySoon(Partition partition) {
        if (isClosed) {
            return;
        }
        pending.add(partition);
        if (nextRound == null || rounds > 0) {
            rounds = 0;
            scheduleRound(0);
        }
    }

    private synchronized void scheduleRound(long delayMs) {
        if (nextRound != null) {
            nextRound.cancel();
        }
        nextRound = scheduler.schedule(delayMs, this::verifyPending);
    }

    /** Rounds do not wait for each other, because a failed broker can take long to time out. */
    private void verifyPending() {
        List<Candidate> candidates = new ArrayList<>();
        synchronized (this) {
            pending.removeIf(partition -> partition.isFailed()
                    || !addAll(
                            candidates, partition, partition.openTransactions().unverified()));
            if (isClosed || pending.isEmpty()) {
                nextRound = null;
                return;
            }
            scheduleRound(BACKOFF.delayMs(++rounds));
        }
        query(candidates);
    }

    /** Checks the transactions that were already open at the previous sweep. */
    private void sweep() {
        List<Candidate> candidates = new ArrayList<>();
        synchronized (this) {
            Map<Partition, Long> ends = new HashMap<>();
            for (Partition partition : partitions.get()) {
                ends.put(partition, partition.logEndOffset());
                addAll(
                        candidates,
                        partition,
                        partition.openTransactions().before(sweptEnds.getOrDefault(partition, 0L)));
            }
            sweptEnds = ends;
        }
        query(candidates);
    }

    private static boolean addAll(List<Candidate> candidates, Partition partition, List<OpenTransaction> transactions) {
        transactions.forEach(transaction -> candidates.add(new Candidate(partition, transaction)));
        return !transactions.isEmpty();
    }

    private void query(List<Candidate> candidates) {
        for (int from = 0; from < candidates.size(); from += MAX_QUERY_TRANSACTIONS) {
            List<Candidate> query =
                    candidates.subList(from, Math.min(candidates.size(), from + MAX_QUERY_TRANSACTIONS));
            coordinators.query(
                    query.stream().map(Candidate::transaction).toList(),
                    (index, status) -> apply(query.get(index), status));
        }
    }

    private void apply(Candidate candidate, TransactionStatus status) {
        OpenTransaction transaction = candidate.transaction;
        OpenTransactions open = candidate.partition.openTransactions();
        if (status == TransactionStatus.OPEN) {
            open.confirm(transaction);
            return;
        }
        TopicPartition partition = transaction.partition().topicPartition();
        boolean commits = status == TransactionStatus.COMMITTED;
        // Usually the transaction has simply ended since the query was sent.
        OptionalInt coordinatorEpoch = open.beginResolving(transaction, commits);
        if (coordinatorEpoch.isEmpty()) {
            return;
        }
        // The marker keeps the epoch of the records, so that it does not fence the producer.
        TxnMarkerEntry marker = new TxnMarkerEntry(
                transaction.producerId(),
                transaction.producerEpoch(),
                coordinatorEpoch.getAsInt(),
                commits ? TransactionResult.COMMIT : TransactionResult.ABORT,
                List.of(partition),
                TransactionVersion.TV_0.featureLevel());
        markers.write(candidate.partition, marker).thenAccept(error -> {
            open.endResolving(transaction);
            if (error == Errors.NONE) {
                report(transaction, status);
            } else {
                LOG.debug("Failed to write the missing marker of {}: {}", transaction, error);
                retryLater(candidate.partition);
            }
        });
    }

    private synchronized void retryLater(Partition partition) {
        pending.add(partition);
        if (nextRound == null && !isClosed) {
            scheduleRound(BACKOFF.delayMs(++rounds));
        }
    }

    private void report(OpenTransaction transaction, TransactionStatus status) {
        boolean commits = status == TransactionStatus.COMMITTED;
        (commits ? committed : aborted).increment();
        LOG.warn(
                "{} the hanging transaction of producer {} with epoch {} at offsets {} to {} of {}, because {}",
                commits ? "Committed" : "Aborted",
                transaction.producerId(),
                transaction.producerEpoch(),
                transaction.firstOffset(),
                transaction.lastOffset(),
                transaction.partition().topicPartition(),
                switch (status) {
                    case COMMITTED -> "its coordinator had committed it and the marker is missing";
                    case UNKNOWN -> "no transaction coordinator knows the producer";
                    default -> "its coordinator no longer tracks it and has no record of a commit";
                });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        pending.clear();
        sweptEnds = Map.of();
        if (sweeps != null) {
            sweeps.cancel();
        }
        if (nextRound != null) {
            nextRound.cancel();
        }
    }
}
