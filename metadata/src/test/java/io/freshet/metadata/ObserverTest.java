// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.RecoveryTest.Contents;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.Snapshots;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without a vote: the same records, state machine and snapshots, fetched from the voter over Raft's own requests. */
@Tag("slow")
@Tag("cluster")
class ObserverTest {
    private static final String VOTER = "localhost:9093";
    private static final int OBSERVER_ID = 2;
    private static final long SEED = 11;

    @TempDir
    Path directory;

    private final LocalRaftNetwork network = new LocalRaftNetwork();
    private final JumpingClock clock = new JumpingClock();
    private final RandomChanges changes = new RandomChanges(SEED);
    private TestNode voter;

    @BeforeEach
    void startVoter() {
        TestNode.format(directory.resolve("voter"));
        openVoter();
        voter.register();
    }

    private void openVoter() {
        voter = TestNode.start(
                TestNode.config(
                        directory.resolve("voter"),
                        TestNode.NODE_ID,
                        MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES,
                        Map.of("metadata.max.retention.bytes", "1024")),
                clock);
        network.join(VOTER, voter.node);
    }

    @AfterEach
    void stopVoter() {
        network.leave(VOTER);
        voter.close();
    }

    @Test
    void followsLiveCommits() {
        change(30);
        try (TestNode observer = observer()) {
            requireSame(observer);
            List<MetadataImage> images = new CopyOnWriteArrayList<>();
            observer.node.addListener((delta, image) -> images.add(image));
            change(60);
            requireSame(observer);
            assertThat(images).hasSizeGreaterThan(2);
            assertThat(images.get(images.size() - 1).topics())
                    .isEqualTo(voter.node.image().topics());
            assertThat(observer.node.image().features())
                    .isEqualTo(voter.node.image().features());
            assertThat(observer.node.image().cluster())
                    .isEqualTo(voter.node.image().cluster());
        }
    }

    @Test
    void waitsForAnOffsetThatIsYetToCome() {
        change(5);
        try (TestNode observer = observer()) {
            network.leave(VOTER);
            change(10);
            CompletableFuture<Void> reached =
                    observer.node.awaitOffset(voter.node.image().offset());
            assertThat(reached).isNotDone();
            network.join(VOTER, voter.node);
            TestNode.get(reached);
            assertThat(Contents.of(observer.node)).isEqualTo(Contents.of(voter.node));
        }
    }

    @Test
    void loadsASnapshotWhenTheLogBeginsAfterIt() throws Exception {
        change(40);
        truncateVotersLog();
        change(10);
        try (TestNode observer = observer()) {
            assertThat(network.sent(ApiKeys.FETCH_SNAPSHOT)).isPositive();
            requireSame(observer);
            change(10);
            requireSame(observer);
        }
    }

    @Test
    void aSnapshotCountsAsProgressWhileItIsFetchedAndLoaded() throws Exception {
        change(40);
        truncateVotersLog();

        try (TestNode observer = observer()) {
            int chunks = network.sent(ApiKeys.FETCH_SNAPSHOT);
            long loaded = observer.node.progress();
            assertThat(chunks).isPositive();
            assertThat(loaded).isGreaterThan(chunks);

            change(10);
            requireSame(observer);
            assertThat(observer.node.progress()).isGreaterThan(loaded);
        }
    }

    @Test
    void aReplacedSnapshotIsRetainedWhileItsDownloadProgresses() throws Exception {
        change(40);
        truncateVotersLog();
        Path replaced = StoredSnapshots.latest(directory.resolve("voter"));
        OffsetAndEpoch id = Snapshots.parse(replaced).orElseThrow().snapshotId();
        change(40);
        assertThat(TestNode.get(voter.node.snapshotNow())).isTrue();

        for (int position = 0; position < 4; position++) {
            assertThat(fetchByte(id, position)).isEqualTo(Errors.NONE);
            runCleaner();
        }
        for (int lag = 20; lag > 0; lag -= 5) {
            fetchLog(id.epoch(), lag);
            runCleaner();
        }
        assertThat(replaced).exists();

        for (int lag = 10; lag < 25; lag += 5) {
            fetchLog(id.epoch(), lag);
            runCleaner();
        }
        assertThat(replaced).doesNotExist();
    }

    @Test
    void theErrorsOfASnapshotRequestCanBeSent() throws Exception {
        change(40);
        truncateVotersLog();
        OffsetAndEpoch id = Snapshots.parse(StoredSnapshots.latest(directory.resolve("voter")))
                .orElseThrow()
                .snapshotId();

        assertThat(fetchByte(new OffsetAndEpoch(id.offset() - 1, id.epoch()), 0))
                .isEqualTo(Errors.SNAPSHOT_NOT_FOUND);
        assertThat(fetchByte(new OffsetAndEpoch(id.offset(), id.epoch() - 1), 0))
                .isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(fetchByte(new OffsetAndEpoch(id.offset(), id.epoch() + 1), 0))
                .isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(fetchByte(id, -1)).isEqualTo(Errors.POSITION_OUT_OF_RANGE);
    }

    private Errors fetchByte(OffsetAndEpoch id, long position) {
        FetchSnapshotRequestData request =
                new FetchSnapshotRequestData().setReplicaId(OBSERVER_ID).setMaxBytes(1);
        request.topics()
                .add(new FetchSnapshotRequestData.TopicSnapshot()
                        .setName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(new FetchSnapshotRequestData.PartitionSnapshot()
                                .setCurrentLeaderEpoch(id.epoch())
                                .setSnapshotId(new FetchSnapshotRequestData.SnapshotId()
                                        .setEndOffset(id.offset())
                                        .setEpoch(id.epoch()))
                                .setPosition(position))));
        var response = (FetchSnapshotResponseData)
                TestNode.get(voter.node.handlePeerRequest(request, ApiKeys.FETCH_SNAPSHOT.latestVersion()));
        assertThat(response.size(new ObjectSerializationCache(), ApiKeys.FETCH_SNAPSHOT.latestVersion()))
                .isPositive();
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private void fetchLog(int leaderEpoch, long lag) {
        FetchRequestData request =
                new FetchRequestData().setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(OBSERVER_ID));
        request.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setTopicId(Uuid.METADATA_TOPIC_ID)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setCurrentLeaderEpoch(leaderEpoch)
                                .setLastFetchedEpoch(leaderEpoch)
                                .setFetchOffset(voter.node.image().offset() - lag))));
        TestNode.get(voter.node.handlePeerRequest(request, ApiKeys.FETCH.latestVersion()));
    }

    /** The cleaner runs once a minute on Raft's thread, which has polled again when the second commit completes. */
    private void runCleaner() {
        clock.jump(61_000);
        voter.reserveId();
        voter.reserveId();
    }

    @Test
    void goesOnAfterARestartFromItsOwnLog() {
        change(30);
        observer().close();
        change(30);
        int snapshotsFetched = network.sent(ApiKeys.FETCH_SNAPSHOT);
        try (TestNode observer = observer()) {
            requireSame(observer);
            assertThat(network.sent(ApiKeys.FETCH_SNAPSHOT)).isEqualTo(snapshotsFetched);
        }
    }

    @Test
    void findsTheLeaderAgainWhenAPowerFailureTookItsLog() throws Exception {
        change(30);
        TestNode before = observer();
        requireSame(before);
        before.close();
        int deleted = 0;
        try (DirectoryStream<Path> log = Files.newDirectoryStream(
                directory.resolve("observer/__cluster_metadata-0"), "*.{log,index,timeindex,snapshot}")) {
            for (Path file : log) {
                Files.delete(file);
                deleted++;
            }
        }
        assertThat(deleted).isPositive();
        try (TestNode observer = observer()) {
            requireSame(observer);
            change(10);
            requireSame(observer);
        }
    }

    @Test
    void replacesAStateThatFellBehindTheVotersLog() throws Exception {
        change(30);
        observer().close();
        TestNode.get(voter.controller.deleteTopics(List.of(changes.takeTopic())));
        change(40);
        truncateVotersLog();
        change(5);
        try (TestNode observer = observer()) {
            assertThat(network.sent(ApiKeys.FETCH_SNAPSHOT)).isPositive();
            requireSame(observer);
            assertThat(TestNode.get(observer.node.snapshotNow())).isTrue();
        }
        TestNode.delete(directory.resolve("observer").resolve("manifests"));
        try (TestNode observer = observer()) {
            requireSame(observer); // from its own snapshot
        }
    }

    @Test
    void followsTheVoterOverItsRestart() {
        change(10);
        try (TestNode observer = observer()) {
            stopVoter();
            openVoter();
            voter.register();
            change(10);
            requireSame(observer);
        }
    }

    @Test
    void rejectsCommandsAndNamesTheLeader() {
        try (TestNode observer = observer()) {
            assertThatThrownBy(() -> observer.createTopic("here", 1))
                    .isInstanceOfSatisfying(
                            FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE))
                    .hasMessageContaining("send the command to node " + TestNode.NODE_ID);
            assertThat(voter.node.image().topics().topicsById()).isEmpty();
        }
    }

    @Test
    void rejectsADirectoryThatIsFormattedAndAnObserverWithoutVoters() {
        Path formatted = directory.resolve("voter");
        assertThatThrownBy(() -> MetadataFormat.formatObserver(
                        formatted, voter.node.clusterId(), OBSERVER_ID, Uuid.randomUuid()))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID));
        assertThatThrownBy(() -> TestNode.observe(observerConfig(), List.of(), network.channel()))
                .hasMessageContaining("controller.quorum.bootstrap.servers");
    }

    private MetadataNodeConfig observerConfig() {
        return TestNode.config(
                directory.resolve("observer"), OBSERVER_ID, MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES, Map.of());
    }

    private TestNode observer() {
        if (!MetadataFormat.isFormatted(directory.resolve("observer"))) {
            MetadataFormat.formatObserver(
                    directory.resolve("observer"), voter.node.clusterId(), OBSERVER_ID, Uuid.randomUuid());
        }
        return TestNode.observe(observerConfig(), List.of(VOTER), network.channel());
    }

    private void change(int count) {
        changes.run(voter, count);
    }

    private void requireSame(TestNode observer) {
        TestNode.get(observer.node.awaitOffset(voter.node.image().offset()));
        assertThat(Contents.of(observer.node)).isEqualTo(Contents.of(voter.node));
    }

    /** Has the voter keep one snapshot and the log behind it; its cleaner runs once a minute. */
    private void truncateVotersLog() throws Exception {
        assertThat(TestNode.get(voter.node.snapshotNow())).isTrue();
        Path first = directory.resolve("voter/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
        assertThat(first).exists();
        clock.jump(61_000);
        voter.reserveId();
        await().until(() -> !Files.exists(first));
    }
}
