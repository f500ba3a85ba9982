// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.recovery.AutoFormat.RestoreMode;
import io.freshet.recovery.VoterDiscovery.Decision;
import io.freshet.server.UnformattedNode.Quorum;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmptyControllerTest {
    @TempDir
    Path temp;

    private OpenStore store;
    private Optional<Quorum> running = Optional.empty();
    private AutoFormat.Options options = new AutoFormat.Options(Optional.empty(), RestoreMode.OFF);
    private String bootstrapServers = "localhost:1,localhost:2,localhost:3";
    private long nowNs;

    @BeforeEach
    void open() {
        store = OpenStore.open(temp.resolve("store").toUri().toString());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theClusterIsCreatedOnceAndAVoterThatCrashedMeanwhileKeepsItsPlace() throws IOException {
        Decision created = createWithoutNode3();

        assertThat(start(3).attempt()).isEmpty();

        assertThat(created.voters()).extracting(Voter::nodeId).containsExactly(1, 2, 3);
        for (Voter voter : created.voters()) {
            assertThat(identity(voter.nodeId()))
                    .contains(created.clusterId(), voter.directoryId().toString());
        }
    }

    @Test
    void aNewVolumeWaitsForALeaderAndNeverGetsTheOldDirectoryId() throws IOException {
        Decision created = createWithoutNode3();
        Utils.delete(directory(1).toFile());
        EmptyController replaced = start(1);

        assertThat(replaced.attempt().orElseThrow()).contains("elect a leader");
        assertThat(MetadataFormat.isFormatted(directory(1))).isFalse();

        running = Optional.of(new Quorum(Optional.of(created.clusterId())));
        assertThat(replaced.attempt()).isEmpty();
        assertThat(identity(1))
                .contains(created.clusterId())
                .doesNotContain(created.voters().get(0).directoryId().toString());
        assertThat(directory(1).resolve("__cluster_metadata-0")).doesNotExist();
    }

    @Test
    void anInterruptedFormatIsRepeatedWithTheSameIdentity() throws IOException {
        Decision created = createWithoutNode3();
        Files.delete(directory(1).resolve("meta.properties")); // which is written last

        assertThat(start(1).attempt()).isEmpty();

        assertThat(identity(1))
                .contains(
                        created.clusterId(),
                        created.voters().get(0).directoryId().toString());
    }

    @Test
    void votersThatStartAtOnceAgreeOnOneCluster() throws Exception {
        List<Callable<String>> voters = IntStream.of(1, 2, 3)
                .<Callable<String>>mapToObj(id -> () -> {
                    EmptyController voter = start(id);
                    while (voter.attempt().isPresent()) {
                        Thread.onSpinWait();
                    }
                    return identity(id);
                })
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<String>> identities = threads.invokeAll(voters, 1, TimeUnit.MINUTES);

            Decision created = creation();
            assertThat(created.voters()).hasSize(3);
            for (Voter voter : created.voters()) {
                assertThat(identities.get(voter.nodeId() - 1).get())
                        .contains(created.clusterId(), voter.directoryId().toString());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void aWaitingControllerStaysPresentForAnotherProcess() {
        EmptyController first = start(1);
        try (OpenStore own = OpenStore.open(temp.resolve("store").toUri().toString())) {
            EmptyController second = start(2, own);
            first.attempt();
            for (int round = 0; round < 4; round++) {
                nowNs += VoterDiscovery.PRESENCE.toNanos() / 2;
                second.attempt();
                assertThat(first.attempt().orElseThrow()).contains("the nodes [1, 2] are running");
            }
        }
    }

    @Test
    void aSlowStoreDoesNotPreventTheCreation() {
        List<EmptyController> voters = List.of(start(1), start(2), start(3));
        voters.forEach(EmptyController::attempt);

        nowNs += Duration.ofSeconds(40).toNanos();

        assertThat(voters).allSatisfy(voter -> assertThat(voter.attempt()).isEmpty());
    }

    @Test
    void twoNewVolumesDoNotOutvoteTheSurvivor() throws IOException {
        createWithoutNode3();
        assertThat(start(3).attempt()).isEmpty();
        Utils.delete(directory(1).toFile());
        Utils.delete(directory(2).toFile());
        running = Optional.of(new Quorum(Optional.empty()));

        assertAllWait("elect a leader", 1, 2);
    }

    @Test
    void aWrongStoreGetsNoClusterWhileAControllerIsRunning() {
        running = Optional.of(new Quorum(Optional.empty()));

        assertAllWait("check storage.uri", 1, 2, 4);
    }

    @Test
    void stoppedControllersAreNotCounted() {
        start(2).attempt();
        EmptyController first = start(1);
        first.attempt();
        assertThat(first.attempt().orElseThrow()).contains("the nodes [1] are running");

        start(2).attempt();
        assertThat(first.attempt().orElseThrow()).contains("the nodes [1, 2] are running");

        nowNs += VoterDiscovery.PRESENCE.toNanos();
        first.attempt();
        start(3).attempt();
        assertThat(first.attempt().orElseThrow()).contains("the nodes [1, 3] are running");
    }

    @Test
    void emptyVotersDoNotCreateAClusterInAStoreThatHasOne() {
        claimWithMirror();

        assertAllWait("--restore-from-mirror", 1, 2, 3);
    }

    @Test
    void aRestoreWaitsForEveryVoter() {
        claimWithMirror();
        options = new AutoFormat.Options(Optional.empty(), RestoreMode.ON);

        assertAllWait("all 3 voters", 1, 2);
    }

    @Test
    void aJoiningControllerDoesNotRestoreInPlaceOfTheOnlyVoter() {
        claimWithMirror();
        options = new AutoFormat.Options(Optional.empty(), RestoreMode.ON);
        bootstrapServers = "localhost:1";

        assertAllWait("not the address of this node", 2);
    }

    @Test
    void recordsWithoutAnOwnerAreRejected() {
        createWithoutNode3();
        put(ObjectKeys.dataKey(1), "records");

        assertThatThrownBy(start(4)::attempt).hasMessageContaining("contains records but has no owner");
    }

    @Test
    void anotherClusterIsRejected() {
        claimWithMirror();
        running = Optional.of(new Quorum(Optional.of("other")));
        assertThatThrownBy(start(1)::attempt).hasMessageContaining("belongs to cluster other");

        options = new AutoFormat.Options(Optional.of("given"), RestoreMode.OFF);
        assertThatThrownBy(start(1)::attempt).hasMessageContaining("CLUSTER_ID is given");
    }

    @Test
    void aFormattedDirectoryLosesItsReservedId() {
        createWithoutNode3();

        new AutoFormat(config(1), options).run();

        assertThat(directory(1).resolve(EmptyDirectory.FILE)).doesNotExist();
    }

    private void assertAllWait(String reason, int... nodeIds) {
        List<EmptyController> voters =
                IntStream.of(nodeIds).mapToObj(this::start).toList();
        for (int round = 0; round < 3; round++) {
            assertThat(voters)
                    .allSatisfy(
                            voter -> assertThat(voter.attempt().orElseThrow()).contains(reason));
        }
        assertThat(IntStream.of(nodeIds)).noneMatch(id -> MetadataFormat.isFormatted(directory(id)));
    }

    /** Node 3 stops after its first heartbeat. */
    private Decision createWithoutNode3() {
        EmptyController first = start(1);
        EmptyController second = start(2);
        assertThat(first.attempt().orElseThrow()).contains("all 3 voters");
        assertThat(second.attempt()).isPresent();
        assertThat(start(3).attempt()).isPresent();
        assertThat(first.attempt()).isEmpty();
        assertThat(second.attempt()).isEmpty();
        return creation();
    }

    private Decision creation() {
        return VoterDiscovery.decision(new ObjectMirrorStore(store.writable()), EmptyController.CREATION)
                .orElseThrow();
    }

    private void claimWithMirror() {
        OwnerObject.handOver(store.writable(), new StoreOwner("old", 0, new StoreMark(new UUID(1, 1), 0)), false);
        put(MirrorKeys.CLUSTER, "freshet-metadata-mirror 1 old\n");
    }

    private void put(String key, String content) {
        store.writable()
                .put(key, List.of(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8))))
                .join();
    }

    private EmptyController start(int nodeId) {
        return start(nodeId, store);
    }

    private EmptyController start(int nodeId, OpenStore client) {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return 0;
            }

            @Override
            public long nanoTime() {
                return nowNs;
            }
        };
        return new EmptyController(config(nodeId), options, client, () -> running, clock);
    }

    private ServerConfig config(int nodeId) {
        return ServerConfig.of(Map.of(
                "process.roles",
                "controller",
                "node.id",
                Integer.toString(nodeId),
                "listeners",
                "CONTROLLER://localhost:" + nodeId,
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.bootstrap.servers",
                bootstrapServers,
                "log.dirs",
                directory(nodeId).toString()));
    }

    private Path directory(int nodeId) {
        return temp.resolve("node-" + nodeId);
    }

    private String identity(int nodeId) throws IOException {
        return Files.readString(directory(nodeId).resolve("meta.properties"));
    }
}
