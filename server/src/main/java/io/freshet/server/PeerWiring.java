// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.PeerClientSettings;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerHealth;
import io.freshet.broker.peers.PeerRequestApi;
import io.freshet.broker.peers.PeerRequestRouter;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Recipient;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.server.health.AdvertisedAddresses;
import io.freshet.server.health.BlockingCheck;
import io.freshet.server.lifecycle.NodeRuntime;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.BrokerRegistration;

/** Connects the console and the features to the other brokers, and watches those connections. */
record PeerWiring(ServerConfig config, NodeRuntime runtime, MetadataNode metadata) {
    private static final int MAX_REQUESTS_IN_FLIGHT = 16;

    /** @param peerRequests handles the requests that this broker sends to itself */
    FeatureContext.Cluster open(
            PeerRequestRouter peerRequests, ApiRouter router, Permissions permissions, OpenedParts opened) {
        new PeerRequestApi(peerRequests, permissions).register(router);
        router.wrap(ApiKeys.ENVELOPE, new Recipient(metadata.clusterId(), config.nodeId())::guard);
        PeerListener listener = config.brokerPeers();
        Peers peers = opened.add(
                "connections to other brokers",
                new Peers(
                        new Peers.Self(config.nodeId(), listener.name(), peerRequests::handle),
                        metadata,
                        runtime.scheduler(),
                        () -> connect("console")));
        return new FeatureContext.Cluster(peers, this::clientSettings, this::connect);
    }

    private PeerRequests connect(String purpose) {
        return PeerRequests.openUnlisted(
                PeerConnections.to(config.brokerPeers(), runtime.security()),
                purpose + "-" + config.nodeId(),
                MAX_REQUESTS_IN_FLIGHT,
                runtime.clock());
    }

    /** Starts to probe the other brokers, and this one if a connection to it depends on TLS or SASL. */
    void watch(FeatureContext context, OpenedParts opened) {
        PeerListener listener = config.brokerPeers();
        boolean probesItself = listener.protocol() != SecurityProtocol.PLAINTEXT;
        context.endpoints().peerRequests().add(Peers.PROBE, request -> CompletableFuture.completedFuture(true));
        PeerHealth health = new PeerHealth(
                listener.name(),
                () -> metadata.image().cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced() && !broker.inControlledShutdown())
                        .map(BrokerRegistration::id)
                        .filter(id -> probesItself || id != config.nodeId())
                        .collect(Collectors.toSet()),
                context.cluster().peers()::probe,
                runtime.meters());
        var probing = runtime.scheduler().scheduleRepeatedly(PeerHealth.PERIOD_MS, health::check);
        opened.add("probes of other brokers", probing::cancel);
        AdvertisedAddresses addresses = new AdvertisedAddresses(config, metadata, runtime.meters());
        opened.add("address check", new BlockingCheck("freshet-address-check", runtime.scheduler(), addresses::probe));
        runtime.health().add(addresses::problems);
        runtime.health().add(health::problems);
    }

    private Map<String, Object> clientSettings() {
        PeerListener listener = config.brokerPeers();
        Map<String, Object> settings = PeerClientSettings.of(listener, runtime.security());
        settings.put(
                "bootstrap.servers",
                metadata.image().cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .flatMap(broker -> broker.listeners().values().stream())
                        .filter(endpoint -> endpoint.listener().equals(listener.name()))
                        .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                        .collect(Collectors.joining(",")));
        config.kafka().rack().ifPresent(rack -> settings.put("client.rack", rack));
        return settings;
    }
}
