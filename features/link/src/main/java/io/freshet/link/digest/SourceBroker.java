// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Blocking requests to one broker of the source. Each method returns a result for every partition. If the whole request fails it throws a
 * FreshetException, which is INDETERMINATE if the request may have arrived.
 */
public interface SourceBroker {
    enum Position {
        START,
        HIGH_WATERMARK,
        /** Includes records that are not replicated yet. */
        LOG_END
    }

    record Offset(Errors error, long value) {}

    /** @param endOffset the batches are all that the source holds from the requested offset up to here */
    record Fetched(Errors error, List<RecordBatch> batches, long endOffset) {}

    /** The sequence that the source expects next from a producer. */
    record Sequence(long producerId, short producerEpoch, int value) {}

    /** @param error UNSUPPORTED_VERSION before Kafka 2.8 */
    record Producers(Errors error, Map<Long, Sequence> byId) {}

    Map<TopicPartition, Producers> producers(Collection<TopicPartition> partitions);

    Map<TopicPartition, Offset> offsets(Collection<TopicPartition> partitions, Position position);

    /** At least one batch of each partition that has one, even if it exceeds {@code bytesPerPartition}. */
    Map<TopicPartition, Fetched> fetch(Map<TopicPartition, Long> offsets, int bytesPerPartition);

    /** Appends one batch to each partition, with acks=all, and returns its base offset. */
    Map<TopicPartition, Offset> produce(@Nullable String transactionalId, Map<TopicPartition, MemoryRecords> batches);
}
