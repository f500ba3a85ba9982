// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.metadata.log.RaftLogSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.server.common.KRaftVersion;

/** The Raft channel from one process to the other nodes. It generates an error response if none arrives. */
final class SimRaftChannel implements NetworkChannel {
    static final int FIRST_PORT = 10_000;

    private final QuorumWorld world;
    private final NodeRun from;
    private final long timeoutMs;
    private int nextCorrelationId;

    SimRaftChannel(QuorumWorld world, NodeRun from, long timeoutMs) {
        this.world = world;
        this.from = from;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public int newCorrelationId() {
        return nextCorrelationId++;
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        ApiKeys key = ApiKeys.forId(request.data().apiKey());
        CompletableFuture<ApiMessage> responded = new CompletableFuture<>();
        Runnable unreachable = () -> responded.complete(RaftUtil.errorResponse(key, Errors.BROKER_NOT_AVAILABLE));
        var timer = world.time.schedule(from.process(), timeoutMs * 1_000_000, "no answer", unreachable);
        responded.whenComplete((response, error) -> timer.cancel());
        byte[] bytes = RaftWire.request(request.data(), request.correlationId());
        int to = request.destination().port() - FIRST_PORT;
        world.network.request(from, to, key.name, receiver -> receive(receiver, key, bytes, responded), unreachable);
        return responded.thenApply(
                data -> new RaftResponse.Inbound(request.correlationId(), data, request.destination()));
    }

    private void receive(NodeRun receiver, ApiKeys key, byte[] bytes, CompletableFuture<ApiMessage> responded) {
        RaftWire.Request request = RaftWire.parseRequest(bytes);
        handle(receiver, request).whenComplete((response, error) -> {
            if (error == null) {
                byte[] back = RaftWire.response(request, response);
                world.network.respond(
                        receiver.id(), from, key.name, () -> responded.complete(RaftWire.parseResponse(key, back)));
            }
        });
    }

    /** A server's listener handles some requests directly, and passes the rest to Raft. */
    private static CompletableFuture<ApiMessage> handle(NodeRun receiver, RaftWire.Request request) {
        if (request.header().apiKey() != ApiKeys.API_VERSIONS) {
            return receiver.quorum()
                    .handlePeerRequest(request.body(), request.header().apiVersion());
        }
        ApiVersionsResponseData.SupportedFeatureKeyCollection features =
                new ApiVersionsResponseData.SupportedFeatureKeyCollection();
        features.add(new ApiVersionsResponseData.SupportedFeatureKey()
                .setName(KRaftVersion.FEATURE_NAME)
                .setMinVersion(KRaftVersion.KRAFT_VERSION_0.featureLevel())
                .setMaxVersion(KRaftVersion.LATEST_PRODUCTION.featureLevel()));
        return CompletableFuture.completedFuture(new ApiVersionsResponseData().setSupportedFeatures(features));
    }

    @Override
    public ListenerName listenerName() {
        return new ListenerName(RaftLogSettings.CONTROLLER_LISTENER);
    }

    @Override
    public void close() {}
}
