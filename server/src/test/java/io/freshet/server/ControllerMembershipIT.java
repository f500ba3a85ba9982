// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.WalLanes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.VoterNotFoundException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters come and go at run time, asked for through Kafka's admin client on the controller listeners. */
class ControllerMembershipIT {
    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private Controllers controllers;

    private void start(int count, Map<String, String> overrides) {
        controllers = new Controllers(directory, overrides);
        controllers.startVoters(count);
    }

    @AfterEach
    void stop() {
        controllers.close();
    }

    @Test
    void describesTheQuorumOnEveryNode() throws Exception {
        start(3, Map.of());
        commit(1, 3);
        int leader = controllers.leader();
        for (int id : controllers.ids()) {
            try (Admin admin = admin(id)) {
                QuorumInfo quorum = describe(admin);
                assertThat(quorum.leaderId()).isEqualTo(leader);
                assertThat(voters(quorum)).containsExactlyInAnyOrder(1, 2, 3);
                assertThat(quorum.nodes())
                        .hasEntrySatisfying(
                                2,
                                node -> assertThat(node.endpoints())
                                        .singleElement()
                                        .satisfies(endpoint -> assertThat(endpoint.port())
                                                .isEqualTo(controllers.place(2).controllerPort())));
                assertThat(quorum.observers()).isEmpty();
                assertThat(admin.describeCluster().clusterId().get(30, TimeUnit.SECONDS))
                        .isEqualTo(controllers.clusterId);
                assertThat(admin.describeCluster().nodes().get(30, TimeUnit.SECONDS))
                        .hasSize(3);
                change(admin, "log.retention.ms", "3600000");
                assertThatThrownBy(() -> change(admin, "log.retention.ms", "soon"))
                        .hasCauseInstanceOf(InvalidRequestException.class);
            }
        }
    }

    @Test
    void describesConfigurationsOnEveryNode() throws Exception {
        start(3, Map.of());
        commit(9, 9);
        try (Admin admin = admin(1)) {
            change(admin, "log.retention.ms", "3600000");
        }
        ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
        for (int id : controllers.ids()) {
            ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
            try (Admin admin = admin(id)) {
                await("node " + id + " knows the change").untilAsserted(() -> {
                    Map<ConfigResource, Config> described =
                            admin.describeConfigs(List.of(all, node)).all().get(30, TimeUnit.SECONDS);
                    assertThat(requireNonNull(described.get(all)).entries())
                            .singleElement()
                            .satisfies(only -> {
                                assertThat(only.name()).isEqualTo("log.retention.ms");
                                assertThat(only.value()).isEqualTo("3600000");
                                assertThat(only.source())
                                        .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
                            });
                    assertThat(requireNonNull(described.get(node))
                                    .get("log.retention.ms")
                                    .value())
                            .isEqualTo("3600000");
                    assertThat(requireNonNull(described.get(node))
                                    .get("process.roles")
                                    .value())
                            .isEqualTo("controller");
                });
            }
        }
    }

    @Test
    void aControllerThatRestartsAsABrokerIsUnregistered() {
        start(1, Map.of());
        controllers.startWithoutVote(2);
        await().until(() -> controllers.node(1).image().cluster().controllers().containsKey(2));
        controllers.stop(2);
        try (ObservingBroker broker =
                new ObservingBroker(controllers.directory(2), 2, controllers.clusterId, controllers.bootstrap())) {
            await().atMost(30, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(broker.node.image().cluster().controllers())
                                    .containsOnlyKeys(1));
        }
    }

    @Test
    void aBrokerThatOffersAReplicaIsUnregisteredWhileNoBrokerRuns() throws Exception {
        start(1, Map.of());
        WalLanes offer = WalLanes.of(List.of(WalLanes.S3)).withReplica(true);
        try (ObservingBroker broker =
                new ObservingBroker(controllers.directory(2), 2, controllers.clusterId, controllers.bootstrap())) {
            Controllers.get(broker.node.ready());
            Controllers.get(broker.node
                    .controller()
                    .registerBroker(new BrokerSpec(2, Uuid.randomUuid(), List.of(), null, offer)));
            assertThat(broker.node.manifests().member(2).map(MemberState::lanes))
                    .contains(offer);
        }
        QuorumNode controller = controllers.node(1);
        await().atMost(Controllers.TIMEOUT).until(() -> {
            controllers.clock.jump(1_000);
            return controller.manifests().member(2).orElseThrow().isLapsed();
        });
        try (Admin admin = admin(1)) {
            admin.unregisterBroker(2).all().get(30, TimeUnit.SECONDS);
        }
        assertThat(controller.image().cluster().brokers()).isEmpty();
    }

    private static void change(Admin admin, String key, String value) throws Exception {
        AlterConfigOp set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(set)))
                .all()
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    @Tag("slow")
    @Tag("cluster")
    void aNodeJoinsVotesAndIsNeededThenLeaves() throws Exception {
        start(1, Map.of());
        Set<Integer> done = commit(1, 10);
        controllers.startWithoutVote(2);
        controllers.startWithoutVote(3);
        controllers.awaitEverywhere(done);
        add(2);
        add(3);

        int leader = controllers.leader();
        controllers.stop(leader);
        done.addAll(commit(11, 20));
        controllers.awaitEverywhere(done);
        controllers.start(leader);
        remove(2);
        controllers.stop(2);
        done.addAll(commit(21, 30));
        controllers.awaitEverywhere(done);
        try (Admin admin = admin(controllers.leader())) {
            assertThat(voters(describe(admin))).containsExactlyInAnyOrder(1, 3);
        }
    }

    @Test
    @Tag("slow")
    @Tag("cluster")
    void aFollowerFarBehindLoadsASnapshot() {
        start(
                3,
                Map.of(
                        "metadata.max.retention.bytes",
                        "1024",
                        "metadata.log.max.record.bytes.between.snapshots",
                        "2000"));
        Set<Integer> done = commit(1, 5);
        controllers.awaitEverywhere(done);
        int follower = controllers.ids().stream()
                .filter(id -> id != controllers.leader())
                .findFirst()
                .orElseThrow();
        controllers.stop(follower);
        done.addAll(commit(100, 140));
        controllers.awaitEverywhere(done);
        controllers.clock.jump(61_000);
        done.addAll(commit(200, 203));
        for (int id : controllers.ids()) {
            Path first = controllers
                    .directory(id)
                    .resolve("__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
            await().atMost(Controllers.TIMEOUT).until(() -> !Files.exists(first));
        }
        controllers.start(follower);
        controllers.awaitEverywhere(done);
        assertThat(controllers
                        .directory(follower)
                        .resolve("__cluster_metadata-0")
                        .toFile()
                        .list((where, name) ->
                                name.endsWith(".checkpoint") && !name.startsWith("00000000000000000000-")))
                .isNotEmpty();
    }

    private Set<Integer> commit(int from, int to) {
        Set<Integer> done = new HashSet<>();
        for (int number = from; number <= to; number++) {
            controllers.commit(number);
            done.add(number);
        }
        return done;
    }

    private Admin admin(int id) {
        return Admin.create(Map.of(
                "bootstrap.controllers",
                "127.0.0.1:" + controllers.place(id).controllerPort(),
                "default.api.timeout.ms",
                "30000"));
    }

    private static QuorumInfo describe(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(30, TimeUnit.SECONDS);
    }

    private static Set<Integer> voters(QuorumInfo quorum) {
        return quorum.voters().stream().map(QuorumInfo.ReplicaState::replicaId).collect(Collectors.toSet());
    }

    /** Retries until it succeeds, because the request is rejected while the voter is catching up or the leader is new. */
    private void add(int id) {
        Voter voter = controllers.place(id);
        await().atMost(Controllers.TIMEOUT).until(() -> {
            try (Admin admin = admin(controllers.leader())) {
                admin.addRaftVoter(
                                id,
                                voter.directoryId(),
                                Set.of(new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", voter.controllerPort())))
                        .all()
                        .get(30, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException e) {
                return voters(describe(admin(controllers.leader()))).contains(id);
            }
        });
    }

    private void remove(int id) {
        await().atMost(Controllers.TIMEOUT).until(() -> {
            try (Admin admin = admin(controllers.leader())) {
                admin.removeRaftVoter(id, controllers.place(id).directoryId())
                        .all()
                        .get(30, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException e) {
                // An earlier attempt can have been committed although it failed.
                return e.getCause() instanceof VoterNotFoundException;
            }
        });
    }
}
