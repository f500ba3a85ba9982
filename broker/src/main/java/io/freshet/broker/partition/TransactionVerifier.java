// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;

/**
 * Verifies with the coordinator that a partition belongs to a transaction before it accepts the transaction's first records. Otherwise a
 * late request could start a hanging transaction, which would block read-committed consumers forever. Thread-safe; does not block.
 */
@FunctionalInterface
public interface TransactionVerifier {
    /** A producer within a transaction. */
    record Producer(String transactionalId, long producerId, short epoch) {}

    /**
     * Verifies that {@code partitions} belong to the producer's transaction or, for clients that leave that to the broker, adds
     * them to it.
     *
     * @return the errors, in codes that clients of the request know; partitions without one may be written to
     */
    CompletableFuture<Map<TopicPartition, Errors>> verify(
            Producer producer, Collection<TopicPartition> partitions, TransactionSupportedOperation support);
}
