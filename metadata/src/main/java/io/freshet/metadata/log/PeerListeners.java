// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;

/** Validates the listeners in Raft requests. A blank name or host would end a thread of Kafka's Raft client, and with it this node. */
final class PeerListeners {
    private PeerListeners() {}

    static boolean hasIncomplete(ApiMessage request) {
        if (request instanceof AddRaftVoterRequestData add) {
            return add.listeners().stream().anyMatch(one -> isIncomplete(one.name(), one.host()));
        }
        if (request instanceof UpdateRaftVoterRequestData update) {
            return update.listeners().stream().anyMatch(one -> isIncomplete(one.name(), one.host()));
        }
        if (request instanceof BeginQuorumEpochRequestData begin) {
            return begin.leaderEndpoints().stream().anyMatch(one -> isIncomplete(one.name(), one.host()));
        }
        return request instanceof EndQuorumEpochRequestData end
                && end.leaderEndpoints().stream().anyMatch(one -> isIncomplete(one.name(), one.host()));
    }

    private static boolean isIncomplete(String name, String host) {
        return Utils.isBlank(name) || Utils.isBlank(host);
    }
}
