// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.authentication.PeerClientSettings;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.QuestionRouter;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.log.PeerRequests;
import java.util.Map;
import java.util.stream.Collectors;

/** Connects the console and the features to the other brokers. No connection is opened before it is needed. */
record PeerWiring(ServerConfig config, Runtime runtime, MetadataNode metadata) {
    private static final int MAX_QUESTIONS_IN_FLIGHT = 16;

    /** @param questions serves the questions that this broker asks itself */
    FeatureContext.Cluster open(QuestionRouter questions, OpenedParts opened) {
        PeerListener listener = config.brokerPeers();
        Peers peers = opened.add(
                "connections to other brokers",
                new Peers(
                        new Peers.Self(config.nodeId(), listener.name(), questions::answer),
                        metadata,
                        runtime.scheduler(),
                        () -> PeerRequests.openUnlisted(
                                PeerConnections.to(listener, config.kafka()),
                                "console-" + config.nodeId(),
                                MAX_QUESTIONS_IN_FLIGHT,
                                runtime.clock())));
        return new FeatureContext.Cluster(peers, this::clientSettings);
    }

    private Map<String, Object> clientSettings() {
        PeerListener listener = config.brokerPeers();
        Map<String, Object> settings = PeerClientSettings.of(listener, config.kafka());
        settings.put(
                "bootstrap.servers",
                metadata.image().cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .flatMap(broker -> broker.listeners().values().stream())
                        .filter(endpoint -> endpoint.listener().equals(listener.name()))
                        .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                        .collect(Collectors.joining(",")));
        return settings;
    }
}
