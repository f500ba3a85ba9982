// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.metrics.QuorumSeries;
import io.freshet.broker.metrics.Series;
import io.freshet.broker.metrics.SeriesSource;
import io.freshet.broker.metrics.SeriesText;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.server.health.QuorumWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several voters in one process, over sockets. */
@Tag("slow")
@Tag("cluster")
class ControllerQuorumIT {
    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private Controllers controllers;

    private void start(int count) {
        controllers = new Controllers(directory, Map.of());
        controllers.startVoters(count);
    }

    @AfterEach
    void stop() {
        controllers.close();
    }

    @Test
    void threeVotersElectALeaderAndApplyTheSame() {
        start(3);
        Set<Integer> done = commit(1, 20);
        controllers.awaitEverywhere(done);
        int leader = controllers.leader();
        for (int id : controllers.ids()) {
            assertThat(controllers.node(id).ready()).isCompleted();
            assertThat(controllers.node(id).leaderNode())
                    .hasValueSatisfying(node -> assertThat(node.id()).isEqualTo(leader));
            assertThat(controllers.node(id).image().features())
                    .isEqualTo(controllers.node(leader).image().features());
        }
    }

    @Test
    void aStandbyCountsBrokersOnlyForJmx() throws Exception {
        start(3);
        commit(1, 2);
        int leader = controllers.leader();
        Endpoint endpoint = new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", 0);
        controllers
                .node(leader)
                .controller()
                .registerBroker(new BrokerSpec(4, Uuid.randomUuid(), List.of(endpoint), null))
                .get();
        QuorumSeries standby = QuorumSeries.of(controllers.node(leader % 3 + 1));
        await().atMost(Controllers.TIMEOUT)
                .untilAsserted(() -> assertThat(fencedBrokers(standby.forJmx())).containsExactly(1.0));
        assertThat(fencedBrokers(standby)).containsExactly(0.0);
    }

    private static List<Double> fencedBrokers(SeriesSource source) {
        SeriesText text = new SeriesText();
        source.addTo(text, Series.Page.MAIN);
        List<Double> values = new ArrayList<>();
        text.forEach(Series.FENCED_BROKERS, (labels, value) -> values.add(value));
        return values;
    }

    @Test
    void fiveVotersGoOnWithoutTwoLeaders() {
        start(5);
        Set<Integer> done = commit(1, 10);
        controllers.stop(controllers.leader());
        done.addAll(commit(11, 20));
        controllers.stop(controllers.leader());
        done.addAll(commit(21, 30));
        controllers.awaitEverywhere(done);
        assertThat(controllers.ids()).hasSize(3);
    }

    @Test
    void nothingThatWasCommittedIsLostWhenLeadersFallOneAfterTheOther() {
        start(3);
        Set<Integer> done = new HashSet<>();
        for (int round = 0; round < 4; round++) {
            done.addAll(commit(10 * round, 10 * round + 9));
            int leader = controllers.leader();
            controllers.stop(leader);
            done.addAll(commit(1000 + 10 * round, 1000 + 10 * round + 4));
            controllers.start(leader);
        }
        controllers.awaitEverywhere(done);
    }

    @Test
    void aNodeAloneRespondsThatThereIsNoLeader() {
        start(3);
        commit(1, 3);
        int survivor = controllers.leader();
        for (int id : controllers.ids()) {
            await().atMost(Controllers.TIMEOUT)
                    .until(() -> controllers.health(id).notReadyReasons().isEmpty());
        }
        controllers.ids().stream().filter(id -> id != survivor).forEach(controllers::stop);
        await().atMost(Controllers.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(controllers.change(survivor, 4)).failsWithin(java.time.Duration.ofSeconds(30)));
        assertThat(controllers.node(survivor).fault()).isNotDone();
        controllers.clock.jump(5_000);
        await().atMost(Controllers.TIMEOUT)
                .until(() -> controllers.health(survivor).notReadyReasons().contains(QuorumWatch.NO_LEADER.what()));
        assertThat(controllers.health(survivor).isLive()).isTrue();
    }

    @Test
    void theQuorumSurvivesIfEachDirectoryIsReplacedAsSoonAsThePreviousNodeIsReady() throws IOException {
        controllers = new Controllers(directory, Map.of("controller.quorum.auto.join.enable", "true"));
        controllers.startVoters(3);
        Set<Integer> done = commit(1, 2);
        controllers.ids().forEach(this::awaitReady);
        Set<Integer> followers = controllers.ids();
        followers.remove(controllers.leader());

        for (int id : followers) {
            controllers.replaceDirectory(id);
            awaitReady(id);
            assertThat(Controllers.get(controllers.node(controllers.leader()).describeQuorum())
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .currentVoters())
                    .extracting(voter -> voter.replicaDirectoryId())
                    .contains(controllers.place(id).directoryId());
        }

        done.addAll(commit(3, 4));
        controllers.awaitEverywhere(done);
    }

    @Test
    void aControllerThatAnOperatorAddsIsReadyAsAnObserver() {
        start(1);
        controllers.startWithoutVote(2);

        awaitReady(2);

        assertThat(controllers.node(2).isCommittedVoter()).isFalse();
        assertThat(controllers.node(1).isCommittedVoter()).isTrue();
    }

    private void awaitReady(int id) {
        await().atMost(Controllers.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() ->
                        assertThat(controllers.health(id).notReadyReasons()).isEmpty());
    }

    @Test
    void anObserverFollowsEachLeaderAndItsOwnRestart() {
        start(3);
        Set<Integer> done = commit(1, 5);
        Path home = directory.resolve("observer");
        try (ObservingBroker observer =
                new ObservingBroker(home, 100, controllers.clusterId, controllers.bootstrap())) {
            awaitHas(observer, done);
            controllers.stop(controllers.leader());
            done.addAll(commit(6, 10));
            awaitHas(observer, done);
            assertThat(observer.node.leaderNode()).isPresent();
        }
        done.addAll(commit(11, 15));
        try (ObservingBroker observer =
                new ObservingBroker(home, 100, controllers.clusterId, controllers.bootstrap())) {
            awaitHas(observer, done);
        }
    }

    private static void awaitHas(ObservingBroker observer, Set<Integer> done) {
        await().atMost(Controllers.TIMEOUT)
                .until(() -> Controllers.changes(observer.node).containsAll(done));
    }

    private Set<Integer> commit(int from, int to) {
        Set<Integer> done = new HashSet<>();
        for (int number = from; number <= to; number++) {
            controllers.commit(number);
            done.add(number);
        }
        return done;
    }
}
