// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.PartitionLog;
import org.apache.kafka.common.TopicIdPartition;

/** One leadership of a partition. Everything that a zone reader knows is bound to it. */
public record PartitionKey(TopicIdPartition id, int leaderEpoch) {
    public boolean matches(PartitionLog log) {
        return log.id().equals(id) && log.leaderEpoch() == leaderEpoch;
    }
}
