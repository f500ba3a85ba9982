// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import org.apache.kafka.common.record.internal.MemoryRecords;

/** What a topic wants of records besides Kafka's own rules. Called by the thread that appends; does not block. */
@FunctionalInterface
public interface RecordPolicy {
    /**
     * Checks a client's batches, which are complete and well formed.
     *
     * @throws org.apache.kafka.storage.internals.log.RecordValidationException listing each rejected record
     * @throws org.apache.kafka.common.errors.RetriableException if validity cannot be determined yet
     */
    void require(MemoryRecords records);
}
