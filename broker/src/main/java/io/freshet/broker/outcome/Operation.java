// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Requests that fail or succeed together.
 *
 * @param partition for a coordinator, that of its internal topic; as in {@link FailingPartition} if it is unknown
 * @param offset where a fetch reads; otherwise {@link #NO_OFFSET}
 * @param scope a hash of what else distinguishes them, such as the group or the client ID, so that other clients hide no failure
 */
record Operation(TopicPartition partition, ApiKeys api, boolean isOfCoordinator, long offset, int scope) {
    static final long NO_OFFSET = -1;
    static final int NO_PARTITION = -1;
    static final TopicPartition UNATTRIBUTED = new TopicPartition("", NO_PARTITION);

    /** Accumulates the failures of clients that do not stay long, or change their ID. */
    Operation ofAnyClient() {
        return new Operation(partition, api, isOfCoordinator, offset, 0);
    }

    String describe() {
        String requests = api.name + " requests";
        if (isOfCoordinator) {
            String kind = switch (partition.topic()) {
                case Topic.GROUP_METADATA_TOPIC_NAME -> "group";
                case Topic.TRANSACTION_STATE_TOPIC_NAME -> "transaction";
                default -> "share";
            };
            return requests + " for the " + kind + " coordinator"
                    + (partition.partition() == NO_PARTITION ? "" : " of " + partition);
        }
        return partition.equals(UNATTRIBUTED)
                ? requests
                : requests + " for " + partition + (offset == NO_OFFSET ? "" : " at offset " + offset);
    }
}
