// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters that get new addresses, and files that disagree with the quorum. */
@Tag("slow")
@Tag("cluster")
class VoterAddressesIT {
    private static final String VOTERS = "controller.quorum.voters";
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @TempDir
    Path directory;

    private final Map<String, String> settings = new HashMap<>();

    @Test
    void aQuorumFormsAtTheNewAddressesOfEitherKey() {
        try (Controllers controllers = new Controllers(directory, settings)) {
            controllers.startVoters(3);
            commitAndCheckAddresses(controllers, 1);
            checkBroker(controllers, 1);

            IDS.forEach(controllers::stop);
            IDS.forEach(id -> controllers.move(id, controllers.unusedPort()));
            IDS.forEach(controllers::start);
            commitAndCheckAddresses(controllers, 2);
            checkBroker(controllers, 2);

            // Another voter now responds at each recorded address.
            IDS.forEach(controllers::stop);
            List<Integer> ports = IDS.stream()
                    .map(id -> controllers.place(id).controllerPort())
                    .toList();
            IDS.forEach(id -> controllers.move(id, ports.get(id % 3)));
            settings.put("controller.quorum.bootstrap.servers", "");
            settings.put(VOTERS, voters(controllers, IDS));
            IDS.forEach(controllers::start);
            commitAndCheckAddresses(controllers, 3);
            checkBroker(controllers, 3);
        }
    }

    @Test
    void aStaleFileKeepsWorkingAndIsReported() {
        try (Controllers controllers = new Controllers(directory, settings)) {
            controllers.startVoters(3);
            commitAndCheckAddresses(controllers, 1);
            String stale = voters(controllers, List.of(1, 2));
            int oldPort = controllers.place(2).controllerPort();
            controllers.stop(2);
            controllers.move(2, controllers.unusedPort());
            controllers.start(2);
            commitAndCheckAddresses(controllers, 2);

            try (ObservingBroker broker =
                    new ObservingBroker(directory.resolve("broker"), 9, controllers.clusterId, VOTERS, stale)) {
                await().atMost(Controllers.TIMEOUT)
                        .untilAsserted(() -> assertThat(broker.problems("setting"))
                                .satisfiesExactly(
                                        ids -> assertThat(ids)
                                                .contains("lists the nodes [1, 2], but the voters are [1, 2, 3]"),
                                        address ->
                                                assertThat(address).contains("lists voter 2 at 127.0.0.1:" + oldPort)));
                assertThat(Controllers.changes(broker.node)).contains(1, 2);
            }
        }
    }

    @Test
    @Expects("controller.listener.names begins with OTHER")
    void aRenamedListenerIsReportedWithItsKey() {
        try (Controllers controllers = new Controllers(directory, settings)) {
            controllers.startVoters(2);
            controllers.commit(1);
            List.of(1, 2).forEach(controllers::stop);
            settings.put(
                    "listeners", "OTHER://127.0.0.1:" + controllers.place(1).controllerPort());
            settings.put("controller.listener.names", "OTHER");
            settings.put("listener.security.protocol.map", "OTHER:PLAINTEXT");
            controllers.start(1);
            assertThat(controllers.node(1).fault())
                    .succeedsWithin(Controllers.TIMEOUT)
                    .asString()
                    .contains("controller.listener.names begins with OTHER");
        }
    }

    private static String voters(Controllers controllers, List<Integer> ids) {
        return ids.stream()
                .map(id -> id + "@127.0.0.1:" + controllers.place(id).controllerPort())
                .collect(Collectors.joining(","));
    }

    private static void commitAndCheckAddresses(Controllers controllers, int change) {
        controllers.commit(change);
        controllers.awaitEverywhere(Set.of(change));
        for (int id : IDS) {
            for (int voter : IDS) {
                await().atMost(Controllers.TIMEOUT)
                        .untilAsserted(() -> assertThat(controllers
                                        .node(id)
                                        .recordedVoter(voter)
                                        .map(Node::port))
                                .contains(controllers.place(voter).controllerPort()));
            }
        }
    }

    private void checkBroker(Controllers controllers, int change) {
        try (ObservingBroker broker = new ObservingBroker(
                directory.resolve("broker"), 9, controllers.clusterId, VOTERS, voters(controllers, IDS))) {
            await().atMost(Controllers.TIMEOUT)
                    .until(() -> Controllers.changes(broker.node).contains(change));
            Controllers.get(broker.node.controller().barrier());
            await().atMost(Controllers.TIMEOUT)
                    .untilAsserted(() -> assertThat(broker.problems("setting")).isEmpty());
        }
    }
}
