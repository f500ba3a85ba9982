// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import org.apache.kafka.common.TopicPartition;

/** Protects records that are still needed from retention and log compaction. */
@FunctionalInterface
public interface RetentionGuard {

    /** The first offset that is still needed. Called only when records are about to be deleted. Does not block. */
    long neededFrom(TopicPartition partition);
}
