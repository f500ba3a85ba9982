// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/**
 * The channel of a broker-only node. It marks fetches with an empty tagged field, so that the leader omits what the node does not keep.
 * Earlier releases ignore the field and send everything. Safe for use by many threads.
 */
@SuppressWarnings("try") // close() may throw what the interface lets it
public final class BrokerOnlyChannel extends ForwardingChannel {
    /** Far above Kafka's own tags. */
    private static final int TAG = 20_001;

    public BrokerOnlyChannel(NetworkChannel owned) {
        super(owned);
    }

    /** Whether a broker-only node sent this request. */
    static boolean isMarked(ApiMessage request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        ApiMessage data = request.data();
        if (data instanceof FetchRequestData || data instanceof FetchSnapshotRequestData) {
            data.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
        }
        return owned.send(request);
    }
}
