// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Optional;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.RaftUtil;

/**
 * Rejects the announcements that a leader sends to itself after it has taken over another voter's address. Kafka's client (4.4.0) stops if it
 * receives one after it has resigned.
 */
final class OwnRequests {
    private OwnRequests() {}

    /** The response of an unreachable voter, if {@code request} is such an announcement. */
    static Optional<ApiMessage> rejection(ApiMessage request, int nodeId) {
        return isOwn(request, nodeId)
                ? Optional.of(RaftUtil.errorResponse(ApiKeys.forId(request.apiKey()), Errors.BROKER_NOT_AVAILABLE))
                : Optional.empty();
    }

    private static boolean isOwn(ApiMessage request, int nodeId) {
        if (request instanceof BeginQuorumEpochRequestData begin) {
            return begin.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> partition.leaderId() == nodeId);
        }
        return request instanceof EndQuorumEpochRequestData end
                && end.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.leaderId() == nodeId);
    }
}
