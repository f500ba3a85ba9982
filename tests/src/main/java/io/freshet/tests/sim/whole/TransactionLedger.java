// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.Ledger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/** What became of each transaction as its producer knows it, and which of its records readers of committed records have seen. */
final class TransactionLedger {
    private final Ledger violations;
    private final LongSupplier losses;
    private final Map<Long, Transaction> byValue = new HashMap<>();
    private final Map<Long, Transaction> transactions = new TreeMap<>();
    private final Map<TopicPartition, Long> trimsAsked = new HashMap<>();
    private long nextValue;
    private long acknowledged;

    /** @param losses increases whenever records of the transactional topics may have been discarded */
    TransactionLedger(Ledger violations, LongSupplier losses) {
        this.losses = losses;
        this.violations = violations;
    }

    enum Outcome {
        /** No commit has been requested. */
        OPEN,
        UNKNOWN,
        COMMITTED,
        /** Certainly. */
        ABORTED
    }

    /** Each of its records has a value that no other has. */
    static final class Transaction {
        private final long number;
        private final long lossesBefore;
        private final Map<Long, TopicPartition> records = new TreeMap<>();
        private final Map<Long, Long> seen = new TreeMap<>();
        private boolean wasSkipped;
        private Outcome outcome = Outcome.OPEN;

        private Transaction(long number, long lossesBefore) {
            this.lossesBefore = lossesBefore;
            this.number = number;
        }

        List<Map.Entry<Long, TopicPartition>> records() {
            return List.copyOf(records.entrySet());
        }

        @Override
        public String toString() {
            return "transaction " + number + ", " + outcome + ", with records " + records;
        }
    }

    Transaction begin(List<TopicPartition> partitions) {
        Transaction transaction = new Transaction(nextValue, losses.getAsLong());
        transactions.put(transaction.number, transaction);
        for (TopicPartition partition : partitions) {
            long value = nextValue++;
            transaction.records.put(value, partition);
            byValue.put(value, transaction);
        }
        return transaction;
    }

    void commitIsAsked(Transaction transaction) {
        transaction.outcome = Outcome.UNKNOWN;
    }

    void committed(Transaction transaction) {
        transaction.outcome = Outcome.COMMITTED;
        acknowledged++;
    }

    /** Unless its commit was asked for, its records must never be seen. */
    void discarded(Transaction transaction) {
        if (transaction.outcome == Outcome.OPEN) {
            transaction.outcome = Outcome.ABORTED;
        }
    }

    /** A reader of committed records was given a record. */
    void seen(TopicPartition partition, long offset, long value) {
        Transaction transaction = byValue.get(value);
        if (transaction == null || !partition.equals(transaction.records.get(value))) {
            violations.violated(partition + " has value " + value + " at " + offset + ", which nobody sent there");
            return;
        }
        violations.check(
                transaction.outcome != Outcome.OPEN && transaction.outcome != Outcome.ABORTED,
                () -> "Value " + value + " was read as committed at " + offset + " of " + partition + ": "
                        + transaction);
        Long before = transaction.seen.put(value, offset);
        violations.check(
                before == null || before == offset || mayHaveLostRecords(transaction),
                () -> "Value " + value + " of " + partition + " was read at " + before + " and at " + offset);
    }

    /** Records that a read-committed consumer saw a record as aborted. */
    void skipped(long value) {
        Objects.requireNonNull(byValue.get(value)).wasSkipped = true;
    }

    void trimAsked(TopicPartition partition, long toOffset) {
        trimsAsked.merge(partition, toOffset, Math::max);
    }

    long trimAsked(TopicPartition partition) {
        return trimsAsked.getOrDefault(partition, 0L);
    }

    /** Such a transaction may be incomplete, but its records must still not be read unless it was committed. */
    private boolean mayHaveLostRecords(Transaction transaction) {
        return transaction.lossesBefore < losses.getAsLong();
    }

    /** All has been read: of each transaction all records were seen, or none. */
    void evaluate() {
        for (Transaction transaction : transactions.values()) {
            boolean isWhole = transaction.seen.size() == transaction.records.size();
            violations.check(
                    isWhole
                            || mayHaveLostRecords(transaction)
                            || (transaction.seen.isEmpty() && transaction.outcome != Outcome.COMMITTED),
                    () -> "Only the values " + transaction.seen.keySet() + " were read of " + transaction);
            violations.check(
                    !transaction.wasSkipped || transaction.seen.isEmpty(),
                    () -> "A record was skipped as aborted, although it was committed: " + transaction);
        }
    }

    /** Commits that were acknowledged. */
    long acknowledged() {
        return acknowledged;
    }
}
