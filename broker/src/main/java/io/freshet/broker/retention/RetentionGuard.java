// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import org.apache.kafka.common.TopicPartition;

/** Somebody who still needs records that retention or log compaction would delete. */
@FunctionalInterface
public interface RetentionGuard {

    /** The first offset that is still needed; asked only when something is to be given up. Does not block. */
    long neededFrom(TopicPartition partition);
}
