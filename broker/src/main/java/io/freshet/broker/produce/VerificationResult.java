// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * The transaction coordinator's verification results for a request's partitions. Immutable.
 *
 * @param guards permit the first append of a transaction; none for partitions that already knew the transaction
 * @param rejections why a partition must not be appended to
 */
record VerificationResult(Map<TopicPartition, VerificationGuard> guards, Map<TopicPartition, ApiException> rejections) {
    /** Of requests outside of transactions, and of those whose partitions all know the transaction. */
    static final VerificationResult NOT_NEEDED = new VerificationResult(Map.of(), Map.of());

    VerificationGuard guardOf(TopicPartition partition) {
        return guards.getOrDefault(partition, VerificationGuard.SENTINEL);
    }
}
