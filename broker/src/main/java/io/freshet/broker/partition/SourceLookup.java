// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;

/** Asks the source of a {@link WriteMode#COPIED} partition for an offset. It must not block. */
@FunctionalInterface
public interface SourceLookup {
    SourceLookup NONE = (partition, timestamp, isolation) -> CompletableFuture.completedFuture(Result.NONE);

    record Result(long offset, long timestampMs) {
        /** The source has no such offset, or no longer has the log that was copied. */
        public static final Result NONE = new Result(-1, -1);
    }

    /** @param timestamp as in ListOffsets */
    CompletableFuture<Result> find(TopicIdPartition partition, long timestamp, IsolationLevel isolation);
}
