// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.controller;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.protocol.KafkaRequest;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;

/** The quorum's admin APIs. Any node accepts the requests, and the leader handles them. Thread-safe. */
public final class QuorumApis {
    private final LeaderForwarder leader;

    public QuorumApis(LeaderForwarder leader) {
        this.leader = leader;
    }

    /** Adds the description of the quorum and the changes of its voters. */
    public void register(ApiRouter router) {
        router.register(ApiKeys.DESCRIBE_QUORUM, this::forward);
        router.register(ApiKeys.ADD_RAFT_VOTER, this::forward);
        router.register(ApiKeys.REMOVE_RAFT_VOTER, this::forward);
    }

    private void forward(KafkaRequest request) {
        ApiMessage body = request.body().data();
        AsyncResponses.whenDone(
                request,
                leader.send(body, request.header().apiVersion(), new Copy(request.body())),
                Function.identity());
    }

    /**
     * Copies a request for forwarding. It keeps the version, because a newer response may contain data that cannot be sent to this client.
     */
    private static final class Copy extends AbstractRequest.Builder<AbstractRequest> {
        private final AbstractRequest original;

        Copy(AbstractRequest original) {
            super(original.apiKey(), original.version());
            this.original = original;
        }

        @Override
        public AbstractRequest build(short version) {
            return original;
        }
    }
}
