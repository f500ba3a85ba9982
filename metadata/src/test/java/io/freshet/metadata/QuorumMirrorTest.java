// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static io.freshet.metadata.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.ClusterController.ConfigChange;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.log.RaftLogSettings;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.metadata.mirror.MirrorReader;
import io.freshet.metadata.mirror.MirrorSession;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.metadata.mirror.MirrorStart;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.mirror.MirroredTopics;
import io.freshet.metadata.mirror.MirroredTopics.MirroredTopic;
import io.freshet.metadata.mirror.QuorumRestore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The asynchronous mirror of three voters, and their restore. */
@Tag("slow")
@Tag("cluster")
class QuorumMirrorTest {
    private static final long NEVER_MS = TimeUnit.HOURS.toMillis(1);
    private static final int SEGMENTS_PER_SNAPSHOT = 6;

    @TempDir
    Path temp;

    private final ConcurrentNavigableMap<String, byte[]> bucket = new ConcurrentSkipListMap<>();
    private final MemoryMirrorStore direct = new MemoryMirrorStore(bucket);
    private final Map<Integer, MemoryMirrorStore> stores = new HashMap<>();
    private final Threads.SchedulerThread scheduler = Threads.scheduler("test-mirror");
    private final List<TestQuorum> quorums = new ArrayList<>();
    private final Set<String> created = new TreeSet<>();
    private MirrorMode mode = MirrorMode.ASYNC;
    private long stallAfterMs = NEVER_MS;
    private Runnable afterExamination = () -> {};

    @AfterEach
    void close() {
        quorums.forEach(TestQuorum::close);
        scheduler.close();
    }

    @Test
    void acknowledgedChangesAreMirroredAcrossLeaderChangesAndSnapshots() {
        TestQuorum quorum = start(FreshetVersion.SUPPORTED);
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 12; i++) {
                createTopic(quorum.node(1 + i % 3));
                assertThat(mirroredTopics()).isEqualTo(created);
            }
            int leader = leader(quorum);
            quorum.stop(leader);
            leader(quorum);
            get(quorum.open(leader, FreshetVersion.SUPPORTED).node.ready());
        }
        assertThat(keys("/snapshot/")).as("a snapshot in parts").anyMatch(key -> key.endsWith(".000000"));
        assertThat(keys("/log/")).hasSizeLessThan(created.size());
    }

    @Test
    void noOpRecordsAreNotWritten() {
        TestQuorum quorum = start(FreshetVersion.SUPPORTED);
        TestNode leader = quorum.node(leader(quorum));
        get(leader.node.flushMirror());
        int writes = store(leader(quorum)).writes.get();
        for (int i = 0; i < 5; i++) {
            get(leader.controller.barrier());
            get(leader.node.mirrored());
        }
        assertThat(store(leader(quorum)).writes).hasValue(writes);
    }

    @Test
    void aDelayedWriteOfADeposedLeaderIsHarmlessAfterItsKeyWasDeleted() {
        TestQuorum quorum = start(FreshetVersion.SUPPORTED);
        int old = leader(quorum);
        createTopic(quorum.node(old));
        MemoryMirrorStore delayed = store(old);
        delayed.hold();
        int writes = delayed.writes.get();
        CompletableFuture<?> pending = quorum.node(old).controller.createTopics(request("pending"), Set.of());
        await().until(() -> delayed.writes.get() > writes);
        assertThat(pending).as("the command waits for the mirror").isNotDone();
        created.add("pending");
        String firstKey = keys("/log/").get(0);

        quorum.stop(old);
        TestNode successor = quorum.node(leader(quorum));
        for (int i = 0; i < 4 * SEGMENTS_PER_SNAPSHOT; i++) {
            createTopic(successor);
        }
        await().until(() -> !bucket.containsKey(firstKey));
        String oldestKey = keys("/log/").get(0);
        delayed.release();

        assertThat(keys("/log/").get(0)).as("the delayed segment").isLessThan(oldestKey);
        assertThat(mirroredTopics()).isEqualTo(created);
    }

    @Test
    void commandsStopWaitingForAStalledMirrorWhichCatchesUpLater() {
        stallAfterMs = 200;
        TestQuorum quorum = start(FreshetVersion.SUPPORTED);
        int leader = leader(quorum);
        createTopic(quorum.node(leader));
        Set<String> before = mirroredTopics();
        store(leader).isFailing = true;
        for (int i = 0; i < 40; i++) { // more than the backlog holds
            createTopic(quorum.node(leader));
        }
        assertThat(mirroredTopics()).isEqualTo(before);

        store(leader).isFailing = false;
        await().untilAsserted(() -> {
            get(quorum.node(leader).node.flushMirror());
            assertThat(mirroredTopics()).isEqualTo(created);
        });
    }

    @Test
    void aRunningClusterEnablesTheMirrorWithItsFeatureLevelAndADynamicConfiguration() {
        mode = MirrorMode.OFF;
        TestQuorum quorum = start(new FreshetVersion.Range(FreshetVersion.SINGLE, FreshetVersion.TABLES));
        setMode(quorum, "async");
        createTopic(quorum.node(1));
        assertThat(bucket).as("older voters may exist").isEmpty();

        for (int id = 1; id <= 3; id++) {
            quorum.stop(id);
            TestNode node = quorum.open(id, FreshetVersion.SUPPORTED);
            get(node.node.ready());
            get(node.controller.registerController(
                    new ClusterController.ControllerSpec(id, Uuid.randomUuid(), List.of(), FreshetVersion.SUPPORTED)));
        }
        UpdateFeaturesRequestData upgrade = new UpdateFeaturesRequestData();
        upgrade.featureUpdates()
                .add(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature(FreshetVersion.FEATURE_NAME)
                        .setMaxVersionLevel(FreshetVersion.QUORUM_MIRROR));
        assertThat(get(quorum.node(1).controller.updateFeatures(upgrade))).isEqualTo(ApiError.NONE);
        assertThat(mirroredTopics()).isEqualTo(created);

        Set<String> before = Set.copyOf(created);
        setMode(quorum, "off");
        createTopic(quorum.node(1));
        assertThat(mirroredTopics()).isEqualTo(before);
        setMode(quorum, "async");
        assertThat(mirroredTopics()).isEqualTo(created);
    }

    @Test
    void votersAreRestoredInAnyOrderAndTheLostQuorumCannotReturn() {
        TestQuorum lost = start(FreshetVersion.SUPPORTED);
        for (int i = 0; i < 2 * SEGMENTS_PER_SNAPSHOT; i++) {
            createTopic(lost.node(1));
        }
        assertThatThrownBy(() -> restore("refused", 1, true)).hasMessageContaining("is running");
        long unmirroredId = lost.node(1).reserveId();
        long oldEpoch = lost.node(1).brokerEpoch;
        List.of(1, 2, 3).forEach(lost::stop);

        CompletableFuture<QuorumRestore.Restored> second =
                CompletableFuture.supplyAsync(() -> restore("restored", 2, false));
        assertThat(restore("restored", 3, false)).isEqualTo(get(second));
        TestQuorum restored = quorumIn("restored");
        List.of(2, 3).forEach(id -> restored.open(id, FreshetVersion.SUPPORTED));
        TestNode node = restored.node(2);
        get(node.node.ready());
        assertThat(node.node.image().topics().topicsByName().keySet()).isEqualTo(created);
        assertThat(node.node.manifests().members()).singleElement().matches(MemberState::isLapsed);
        assertThat(node.reserveId()).isGreaterThan(unmirroredId);
        assertThat(node.register().brokerEpoch).isGreaterThan(oldEpoch + QuorumRestore.SKIPPED_OFFSETS);
        createTopic(node);

        assertThat(restore("restored", 1, true).hasState()).isFalse();
        get(restored.open(1, FreshetVersion.SUPPORTED).node.ready());
        assertThatThrownBy(() -> restore("again", 1, true)).hasMessageContaining("is running");
        restored.stop(3); // the voter that joined late is needed for a majority
        leader(restored);
        for (int i = 0; i < 4 * SEGMENTS_PER_SNAPSHOT; i++) {
            createTopic(restored.node(1));
        }

        List.of(1, 2).forEach(id -> lost.open(id, FreshetVersion.SUPPORTED));
        Object fault = get(CompletableFuture.anyOf(
                lost.node(1).node.fault(), lost.node(2).node.fault()));
        assertThat((Throwable) fault).hasMessageContaining("Another process has taken over");
        assertThat(mirroredTopics()).isEqualTo(created);
    }

    @Test
    void aRestoreDoesNotFenceAnUnreachableQuorumThatWritesTheMirror() {
        TestQuorum live = start(FreshetVersion.SUPPORTED);
        createTopic(live.node(1));
        afterExamination = () -> {
            afterExamination = () -> {};
            createTopic(live.node(1));
        };

        assertThatThrownBy(() -> restore("mistaken", 1, false)).hasMessageContaining("was written during the restore");

        createTopic(live.node(1));
        assertThat(mirroredTopics()).isEqualTo(created);
    }

    private TestQuorum start(FreshetVersion.Range versions) {
        TestQuorum quorum = quorumIn("first").formatAndOpen(versions);
        quorum.node(1).register();
        return quorum;
    }

    private TestQuorum quorumIn(String name) {
        TestQuorum quorum = new TestQuorum(temp.resolve(name), (clusterId, id) -> {
            MirrorSession session = MirrorStart.standBy(
                    store(id), clusterId, () -> CompletableFuture.completedFuture(true), Randomness.secure());
            return Optional.of(new MirrorSettings(
                    mode, session, scheduler, NEVER_MS, stallAfterMs, 50, SEGMENTS_PER_SNAPSHOT, 4096));
        });
        quorums.add(quorum);
        return quorum;
    }

    private MemoryMirrorStore store(int id) {
        return stores.computeIfAbsent(id, absent -> new MemoryMirrorStore(bucket));
    }

    private QuorumRestore.Restored restore(String name, int id, boolean isRunning) {
        QuorumRestore restore =
                new QuorumRestore(direct, MirrorReader.clusterId(direct).orElseThrow(), Randomness.secure());
        return restore.restore(
                temp.resolve(name).resolve("node-" + id),
                id,
                RaftLogSettings.CONTROLLER_LISTENER,
                new QuorumRestore.Operator() {
                    @Override
                    public List<Voter> voters(String recorded) {
                        return Voter.parseAddresses(recorded);
                    }

                    @Override
                    public Optional<String> runningController(String voters) {
                        return isRunning ? Optional.of("localhost:9095") : Optional.empty();
                    }

                    @Override
                    public void examine(MirroredState state, boolean isAtRest) {
                        assertThat(state.image().topics().topicsByName().keySet())
                                .isEqualTo(created);
                        afterExamination.run();
                    }
                });
    }

    /** Waits until all running nodes accept commands, and returns the leader. */
    private static int leader(TestQuorum quorum) {
        quorum.nodes.values().forEach(node -> get(node.controller.barrier()));
        return quorum.nodes.entrySet().stream()
                .filter(node -> node.getValue().node.isActiveController())
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private void createTopic(TestNode node) {
        String name = "topic-" + created.size();
        assertThat(node.createTopic(name, 2).errorCode()).isZero();
        created.add(name);
    }

    private static CreateTopicsRequestData request(String name) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        return request;
    }

    private static void setMode(TestQuorum quorum, String value) {
        ConfigResource defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
        Map<String, ConfigChange> change = Map.of(MirrorMode.CONFIG, new ConfigChange(OpType.SET, value));
        assertThat(get(quorum.node(1).controller.incrementalAlterConfigs(Map.of(defaults, change), false)))
                .containsValue(ApiError.NONE);
    }

    /** Reads a copy of the bucket, because the leader may be deleting segments. */
    private Set<String> mirroredTopics() {
        MemoryMirrorStore copy = new MemoryMirrorStore(new ConcurrentSkipListMap<>(bucket));
        return MirroredTopics.read(copy, MirrorReader.clusterId(copy).orElseThrow()).stream()
                .map(MirroredTopic::name)
                .collect(Collectors.toSet());
    }

    private List<String> keys(String part) {
        return bucket.keySet().stream().filter(key -> key.contains(part)).toList();
    }
}
