// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StagedObject;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbsentBrokersTest implements Clock {
    private static final long SESSION_MS = 3_000;
    private static final long FORGET_MS = 20_000;

    @TempDir
    Path directory;

    private final HeldLog log = new HeldLog();
    private final Map<Integer, BrokerHeartbeat> running = new HashMap<>();
    private long nowMs;

    @SuppressWarnings("NullAway.Init")
    private ManifestStore store;

    @SuppressWarnings("NullAway.Init")
    private ClusterState state;

    @SuppressWarnings("NullAway.Init")
    private CommandQueue queue;

    @SuppressWarnings("NullAway.Init")
    private ActiveController controller;

    private final Set<Integer> voters = new HashSet<>(Set.of(1));

    private void start(Map<String, Object> config) {
        store = ManifestStore.open(directory, "cluster");
        state = new ClusterState(store);
        queue = new CommandQueue(log, state, Runnable::run, this, new SimpleMeterRegistry());
        CommandInputs inputs = new CommandInputs(
                this,
                new Random(1)::nextLong,
                1,
                (short) 1,
                (resource, values) -> {},
                new KafkaConfigSchema(Map.of(), Map.of()),
                config);
        controller = new ActiveController(
                queue,
                inputs,
                SESSION_MS,
                Runnable::run,
                Runnable::run,
                voters::contains,
                offset -> offset,
                () -> 0,
                isDamaged -> 0);
        FeatureLevelRecord level = new FeatureLevelRecord()
                .setName(MetadataVersion.FEATURE_NAME)
                .setFeatureLevel(MetadataVersion.latestProduction().featureLevel());
        log.votesAlone();
        log.commit(
                state,
                List.of(
                        new ApiMessageAndVersion(level, (short) 0),
                        FreshetVersion.record(FreshetVersion.SUPPORTED.newest())));
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.maintenance().onLeaderChange(state, OptionalLong.empty());
        join(1, "s3");
    }

    private void start() {
        start(Map.of(MemberState.FORGET_AFTER_MS_CONFIG, FORGET_MS));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void brokersStayRegisteredByDefault() {
        start(Map.of());
        join(2, "s3");
        running.remove(2);
        pass(10 * FORGET_MS);

        assertThat(registered()).containsExactly(1, 2);
    }

    @Test
    void aForgottenBrokerReturnsWithAHigherEpochAndIsStillDrained() {
        start();
        long epoch = join(2, "s3");
        commit(controller.drainBroker(2, true));
        running.remove(2);
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1, 2);
        pass(2 * SESSION_MS);
        assertThat(registered()).containsExactly(1);

        assertThat(join(2, "s3")).isGreaterThan(epoch);
        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1, 2);
        assertThat(state.manifests().member(2).orElseThrow().isDrained()).isTrue();
    }

    @Test
    void aForgottenBrokerThatStillRunsIsAskedToRegisterAgain() {
        start();
        long epoch = join(2, "s3");
        running.remove(2);
        pass(FORGET_MS + 2 * SESSION_MS);
        assertThat(registered()).containsExactly(1);

        assertThat(commit(controller.heartbeat(new BrokerHeartbeat(2, epoch, epoch, true, false)))
                        .isOver())
                .isTrue();
    }

    @Test
    void aBrokerThatReusesTheIdOfAnUnregisteredOneIsNotDrained() {
        start();
        join(2, "s3");
        commit(controller.drainBroker(2, true));
        commit(controller.legacyAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.BROKER, "2"), Map.of("broker.drained", "true")), false));
        assertThat(MemberState.isDrainedByConfig(state.image(), 2)).isTrue();
        running.remove(2);
        pass(2 * SESSION_MS);

        commit(controller.unregisterBroker(2));
        join(2, "s3");

        assertThat(BrokerEligibility.isDrained(
                        state.image(), state.manifests().member(2).orElseThrow(), 2))
                .isFalse();
    }

    @Test
    void aCordonedBrokerReceivesNoPartitionsUntilItIsUnregistered() {
        start(Map.of());
        join(2, "s3");
        join(3, "s3");
        cordon(2);
        createTopic(2, 12);
        assertThat(state.image().topics().getTopic("orders").partitions().values())
                .allSatisfy(partition -> assertThat(partition.replicas).containsOnly(1, 3));
        assertThat(reassign(List.of(1, 2))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);

        running.remove(3);
        pass(2 * SESSION_MS);
        commit(controller.unregisterBroker(3));
        pass(500);
        assertThat(state.image().topics().getTopic("orders").partitions().values())
                .allSatisfy(partition -> assertThat(partition.replicas).containsExactly(1));

        running.remove(2);
        pass(2 * SESSION_MS);
        commit(controller.unregisterBroker(2));
        join(2, "s3");
        assertThat(partition().replicas).containsOnly(1, 2);
    }

    @Test
    void aCordonedBrokerKeepsItsPartitionsAndTakesOverIfNoOtherCan() {
        start(Map.of());
        join(2, "s3");
        createTopic(List.of(1, 2));
        cordon(1);
        cordon(2);
        pass(500);
        assertThat(state.manifests().pendingReassignments()).isEmpty();
        assertThat(reassign(List.of(2, 1))).isEqualTo(Errors.NONE);

        running.remove(1);
        pass(2 * SESSION_MS);
        assertThat(partition().leader).isEqualTo(2);
    }

    @Test
    void aBrokerStaysWhileItsWalMayBeNeeded() {
        start();
        join(2, "block");
        long epoch = join(3, "s3");
        commit(controller.openWal(3, epoch));
        running.keySet().retainAll(Set.of(1));
        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1, 2, 3);

        commit(controller.sealWal(new WalSeal(3, epoch, 4, Map.of())));
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1, 2, 3);

        commit(controller.trimWal(3, epoch, 4));
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1, 2);
    }

    @Test
    void aBrokerStaysWhileAWalReliesOnItsReplica() {
        start();
        long epoch = join(2, "express");
        List.of(3, 4, 5).forEach(id -> join(id, "s3"));
        WalPlacement placement = new WalPlacement(
                1, List.of(WalStore.replica(3, "a"), WalStore.replica(4, "b"), WalStore.replica(5, "")));
        long walEpoch = WalEpochs.express(epoch);
        commit(controller.placeWal(2, walEpoch, placement));
        running.keySet().retainAll(Set.of(1, 2));
        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1, 2, 3, 4);

        commit(controller.unregisterBroker(4));
        commit(controller.sealWal(new WalSeal(2, walEpoch, 4, Map.of())));
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1, 2, 3);

        commit(controller.trimWal(2, walEpoch, 4));
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1, 2);
    }

    @Test
    void theReplicaOfAVoterDoesNotKeepItsBrokerRegistered() {
        start();
        voters.add(3);
        long epoch = join(2, "express");
        List.of(3, 4).forEach(id -> join(id, "s3"));
        WalPlacement placement = new WalPlacement(
                1, List.of(WalStore.replica(3, "a"), WalStore.replica(4, "b"), WalStore.replica(1, "c")));
        commit(controller.placeWal(2, WalEpochs.express(epoch), placement));
        running.keySet().retainAll(Set.of(1, 2));
        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1, 2, 4);
    }

    @Test
    void aBrokerStaysWhileItHoldsAStagedObject() {
        start();
        List.of(2, 3).forEach(id -> join(id, "s3"));
        String entry = new StagedObject(7, StagedObject.State.WRITTEN, 100, 0, 1, List.of(1, 2)).encode();
        commit(controller.submit(
                CatalogCommandTypes.SWAP_STAGED_OBJECTS,
                List.of(new CatalogCommandTypes.EntryChange(StagedObject.name(7), null, entry))));
        running.keySet().retainAll(Set.of(1));

        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1, 2);

        commit(controller.submit(
                CatalogCommandTypes.SWAP_STAGED_OBJECTS,
                List.of(new CatalogCommandTypes.EntryChange(StagedObject.name(7), entry, null))));
        pass(FORGET_MS);
        assertThat(registered()).containsExactly(1);
    }

    @Test
    void aBrokerStaysWhileItLeadsAPartition() {
        start();
        createTopic(List.of(1));
        running.clear();
        pass(2 * FORGET_MS);

        assertThat(registered()).containsExactly(1);
    }

    @Test
    void replicaListsKeepOnlyRegisteredBrokers() {
        start();
        join(2, "s3");
        join(3, "s3");
        createTopic(List.of(1, 2));
        int leaderEpoch = partition().leaderEpoch;

        running.remove(2);
        pass(2 * FORGET_MS);
        assertThat(partition().replicas).containsExactly(1, 3);

        running.remove(3);
        pass(2 * FORGET_MS);
        assertThat(registered()).containsExactly(1);
        assertThat(partition().replicas).containsExactly(1);
        assertThat(partition().isr).containsExactly(1);
        assertThat(partition().leaderEpoch).isEqualTo(leaderEpoch);

        join(4, "s3");
        join(5, "s3");
        assertThat(partition().replicas).containsExactly(1, 4);
    }

    @Test
    void aStoppedBrokerCompletesNewReplicaListsUntilItIsUnregistered() {
        start();
        join(2, "s3");
        running.remove(2);
        pass(2 * SESSION_MS);
        createTopic(2);
        commit(controller.createPartitions(
                List.of(new CreatePartitionsTopic()
                        .setName("orders")
                        .setCount(2)
                        .setAssignments(null)),
                false));
        assertThat(state.image().topics().getTopic("orders").partitions().values())
                .hasSize(2)
                .allSatisfy(partition -> assertThat(partition.replicas).containsExactly(1, 2));

        join(3, "s3");
        commit(controller.unregisterBroker(2));
        pass(500);
        assertThat(partition().replicas).containsExactly(1, 3);
    }

    @Test
    void aDrainedBrokerIsReplacedWhenItHasStoppedAndIsNoSubstitute() {
        start(Map.of());
        join(2, "s3");
        join(3, "s3");
        createTopic(List.of(1, 2));
        commit(controller.drainBroker(2, true));
        commit(controller.drainBroker(3, true));
        running.remove(2);
        pass(2 * SESSION_MS);
        assertThat(partition().replicas).containsExactly(1, 2);

        commit(controller.drainBroker(3, false));
        pass(500);
        assertThat(partition().replicas).containsExactly(1, 3);
    }

    @Test
    void replicaListsGrowToTheRequestedFactor() {
        start();
        createTopic(3);
        for (int id = 2; id <= 4; id++) {
            join(id, "s3");
            assertThat(partition().replicas).hasSize(Math.min(id, 3));
        }
        assertThat(partition().leaderEpoch).isZero();
        assertThat(state.catalog().size()).isZero();
    }

    @Test
    void brokersThatCompleteTheReplicaListsArePreferredForTheirShare() {
        start();
        createTopic(3, 12);

        join(2, "s3");
        assertThat(preferredCounts()).isEqualTo(Map.of(1, 6L, 2, 6L));
        join(3, "s3");
        assertThat(preferredCounts()).isEqualTo(Map.of(1, 4L, 2, 4L, 3, 4L));
    }

    @Test
    void theReplacementOfADrainedBrokerIsPreferredForItsShare() {
        start(Map.of());
        join(2, "s3");
        join(3, "s3");
        commit(controller.drainBroker(3, true));
        createTopic(3, 12);
        running.remove(3);
        pass(2 * SESSION_MS);

        join(4, "s3");

        assertThat(preferredCounts()).isEqualTo(Map.of(1, 4L, 2, 4L, 4, 4L));
    }

    @Test
    void aReassignmentReplacesTheRequestedFactor() {
        start();
        join(2, "s3");
        createTopic(3);
        reassign(List.of(partition().leader));
        join(3, "s3");
        assertThat(partition().replicas).hasSize(1);
    }

    private void cordon(int id) {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
        commit(controller.legacyAlterConfigs(Map.of(broker, Map.of("cordoned.log.dirs", "*")), false));
    }

    private Errors reassign(List<Integer> target) {
        AlterPartitionReassignmentsRequestData request = new AlterPartitionReassignmentsRequestData()
                .setTopics(List.of(new ReassignableTopic()
                        .setName("orders")
                        .setPartitions(List.of(new ReassignablePartition().setReplicas(target)))));
        return Errors.forCode(commit(controller.alterPartitionReassignments(request))
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }

    private Map<Integer, Long> preferredCounts() {
        return state.image().topics().getTopic("orders").partitions().values().stream()
                .collect(Collectors.groupingBy(PartitionRegistration::preferredReplica, Collectors.counting()));
    }

    private void createTopic(int factor) {
        createTopic(factor, 1);
    }

    private void createTopic(int factor, int partitions) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName("orders")
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) factor));
        commit(controller.createTopics(request, Set.of()));
    }

    private void createTopic(List<Integer> replicas) {
        CreateTopicsRequestData.CreatableTopic topic = new CreateTopicsRequestData.CreatableTopic()
                .setName("orders")
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setBrokerIds(replicas));
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(topic);
        commit(controller.createTopics(request, Set.of()));
        assertThat(partition().leader).isEqualTo(replicas.get(0));
    }

    private PartitionRegistration partition() {
        return Objects.requireNonNull(
                state.image().topics().getTopic("orders").partitions().get(0));
    }

    private List<Integer> registered() {
        return state.image().cluster().brokers().keySet().stream().sorted().toList();
    }

    private long join(int id, String lane) {
        BrokerSpec spec = new BrokerSpec(
                id,
                Uuid.randomUuid(),
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092)),
                null,
                WalLanes.of(List.of(lane)));
        long epoch = commit(controller.registerBroker(spec)).brokerEpoch();
        running.put(id, new BrokerHeartbeat(id, epoch, Long.MAX_VALUE, true, false));
        pass(500);
        return epoch;
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            for (int tick = 0; tick < 500 / ControllerMaintenance.TICK_MS; tick++) {
                nowMs += ControllerMaintenance.TICK_MS;
                controller.maintenance().tickTimers();
            }
            running.values().forEach(heartbeat -> commit(controller.heartbeat(heartbeat)));
            controller.maintenance().tick(state);
            commit(CompletableFuture.completedFuture(true));
        }
    }

    private <T> T commit(CompletableFuture<T> result) {
        while (log.holdsSomething()) {
            log.commit(state);
            queue.onApplied(state.appliedOffset());
        }
        assertThat(result).isCompleted();
        return result.join();
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }
}
