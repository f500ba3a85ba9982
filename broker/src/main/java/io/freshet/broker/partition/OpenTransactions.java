// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;

/** The open transactions of a partition, for their comparison with the coordinators. Safe for use by many threads. */
public final class OpenTransactions {
    private final Partition log;
    private final ProducerStates producers;
    private final PartitionLock lock;

    /** @param lock the partition's lock, which guards {@code producers} */
    OpenTransactions(Partition log, ProducerStates producers, PartitionLock lock) {
        this.log = log;
        this.producers = producers;
        this.lock = lock;
    }

    /** Those that began before {@code offset}. */
    public List<OpenTransaction> before(long offset) {
        return lock.get(() -> producers.firstUnstableOffset() >= offset
                ? List.of()
                : matching(transaction -> transaction.firstOffset() < offset));
    }

    /** Those that were inherited from an earlier leader or passed to {@link #requireVerification}, and are not confirmed yet. */
    public List<OpenTransaction> unverified() {
        return lock.get(() -> producers.holds().isEmpty()
                ? List.of()
                : matching(transaction -> producers.holds().isUnverified(transaction.producerId())));
    }

    public Optional<OpenTransaction> of(long producerId) {
        return lock.get(() -> producers.withOpenTransaction(producerId).map(this::describe));
    }

    /** Treats all open transactions as inherited. */
    public void requireVerification() {
        lock.run(producers::requireVerification);
    }

    /** Lets the producer continue the transaction. */
    public void confirm(OpenTransaction transaction) {
        lock.run(() -> of(transaction.producerId())
                .filter(current -> current.firstOffset() == transaction.firstOffset())
                .ifPresent(current -> producers.holds().verified(current.producerId())));
    }

    /**
     * Rejects the producer's records until {@link #endResolving}, so that a marker can end nothing but {@code transaction}.
     *
     * @return the coordinator epoch for the marker; empty if the transaction has changed or ended, or is already being resolved
     */
    public OptionalInt beginResolving(OpenTransaction transaction, boolean commits) {
        long producerId = transaction.producerId();
        return lock.get(() -> {
            ProducerStateEntry producer =
                    producers.withOpenTransaction(producerId).orElse(null);
            if (producer == null
                    || !describe(producer).equals(transaction)
                    || producers.holds().isResolving(producerId)) {
                return OptionalInt.empty();
            }
            producers.holds().beginResolving(producerId, commits);
            return OptionalInt.of(Math.max(0, producer.coordinatorEpoch()));
        });
    }

    /** If the marker could not be written, the transaction is unverified again. */
    public void endResolving(OpenTransaction transaction) {
        long producerId = transaction.producerId();
        lock.run(() -> {
            producers.holds().endResolving(producerId);
            producers
                    .withOpenTransaction(producerId)
                    .ifPresent(open -> producers.holds().requireVerification(producerId));
        });
    }

    /** None while the partition is copied, because their coordinators are in the source cluster. */
    private List<OpenTransaction> matching(Predicate<OpenTransaction> filter) {
        if (log.writeMode() == WriteMode.COPIED) {
            return List.of();
        }
        return producers.withOpenTransaction().stream()
                .map(this::describe)
                .filter(filter)
                .toList();
    }

    private OpenTransaction describe(ProducerStateEntry producer) {
        long firstOffset = producer.currentTxnFirstOffset().orElseThrow();
        return new OpenTransaction(
                log.id(),
                producer.producerId(),
                producer.producerEpoch(),
                firstOffset,
                log.epochAt(Math.max(firstOffset, log.logStartOffset())).orElse(log.leaderEpoch()),
                producer.lastDataOffset());
    }
}
