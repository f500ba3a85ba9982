// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.ApiVersionsHandler;
import io.freshet.broker.api.AuthorizationCheck;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.SupportedFeatures;
import io.freshet.broker.controller.EnvelopeApi;
import io.freshet.broker.peers.Recipient;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.server.lifecycle.StartGate;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.wal.replica.Replica;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.server.common.FinalizedFeatures;

/** The first handler of a broker's requests. It serves the broker's WAL replica, also while the broker cannot serve clients. Thread-safe. */
public final class ReplicaGate implements RequestHandler {

    private final StartGate clients;
    private final ApiRouter slots;
    private final RequestHandler versions;

    /** Any listener serves the replica, because brokers disagree on the inter-broker listener while an operator changes it. */
    public ReplicaGate(
            Recipient self,
            Supplier<FinalizedFeatures> features,
            Replica replica,
            CheckpointHolder checkpoints,
            Permissions permissions,
            StartGate clients) {
        this.clients = clients;
        this.slots = new ApiRouter(permissions, AuthorizationChecks::ofBroker);
        ReplicaProtocol.Service service =
                new ReplicaProtocol.Service(self.clusterId(), self.nodeId(), replica, checkpoints);
        new EnvelopeApi((request, data) -> service.serve(request)).register(slots);
        ApiRouter advertised = new ApiRouter(Permissions.ALL, api -> AuthorizationCheck.OPEN);
        ApiKeys.brokerApis().stream()
                .filter(api -> api.toApiVersion(false).isPresent())
                .forEach(api -> advertised.register(api, clients));
        this.versions = new ApiVersionsHandler(
                advertised, self.clusterId(), self.nodeId(), SupportedFeatures.ofThisVersion(), features);
    }

    @Override
    public void handle(KafkaRequest request) {
        if (request.body() instanceof EnvelopeRequest envelope && EnvelopeProtocol.WAL_REPLICA.matches(envelope)) {
            slots.handle(request);
        } else if (request.header().apiKey() == ApiKeys.API_VERSIONS && !clients.isOpen()) {
            // SASL needs this response. Clients that get none assume a very old broker, but they retry any later
            // request elsewhere.
            versions.handle(request);
        } else {
            clients.handle(request);
        }
    }
}
