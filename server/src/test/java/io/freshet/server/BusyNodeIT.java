// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.membership.Membership;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.WalLanes;
import io.freshet.server.lifecycle.Incarnations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats over real connections, while the threads that do other work are blocked. */
@Tag("slow")
@Tag("cluster")
class BusyNodeIT {
    private static final int BROKER_ID = 10;
    private static final Duration SESSION = Duration.ofSeconds(4);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aBrokerKeepsItsLeaseWhileItsSchedulerAndAllMetadataThreadsAreBlocked(int voters) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Map<String, String> settings = Map.of(
                "broker.session.timeout.ms",
                Long.toString(SESSION.toMillis()),
                "controller.quorum.fetch.timeout.ms",
                "4000");
        try (Controllers controllers = new Controllers(directory, settings)) {
            controllers.startVoters(voters);
            QuorumNode leader = controllers.node(controllers.leader());
            try (ObservingBroker broker = new ObservingBroker(
                            directory.resolve("broker"), BROKER_ID, leader.clusterId(), controllers.bootstrap());
                    Membership membership = broker.wiring.membership(broker.node)) {
                Controllers.get(broker.node.ready());
                membership.start(broker.wiring
                        .register(broker.node, Map.of("PLAINTEXT", 9092), WalLanes.NONE, new Incarnations())
                        .brokerEpoch());
                Controllers.get(membership.ready());

                CompletableFuture<?> command;
                try {
                    broker.runtime.scheduler().schedule(0, released::join);
                    blockMetadataThread(broker.node, released);
                    controllers.ids().forEach(id -> blockMetadataThread(controllers.node(id), released));
                    command = broker.node.controller().barrier();

                    await().during(SESSION.plusSeconds(1))
                            .atMost(SESSION.plusSeconds(3))
                            .until(membership.lease()::isHeld);
                    assertThat(command).isNotDone();
                } finally {
                    released.complete(null);
                }

                Controllers.get(command);
                Controllers.get(leader.controller().barrier());
                assertThat(leader.manifests().member(BROKER_ID).orElseThrow().hasEnded())
                        .isFalse();
            }
        }
    }

    private static void blockMetadataThread(QuorumNode node, CompletableFuture<Void> released) {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        node.addListener((delta, image) -> {
            blocked.complete(null);
            released.join();
        });
        Controllers.get(blocked);
    }
}
