// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalSeal;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.OpenWalRecord;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.record.SealWalRecord;
import io.freshet.metadata.record.StreamRecord;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No round of the controller drops more than a bounded number of rows. */
class StreamRemovalsTest {
    private static final int STEP = 10;
    private static final Uuid LARGE = new Uuid(1, 1);
    private static final Uuid SMALL = new Uuid(1, 2);

    @TempDir
    Path directory;

    private final HeldLog log = new HeldLog();
    private ManifestStore store;
    private ClusterState state;
    private CommandQueue queue;
    private ActiveController controller;
    private long nextObjectId = 1;

    /** Streams 1 and 2 of the large topic have 25 and 12 segments, and stream 3 of the small one has 4. */
    @BeforeEach
    void lead() {
        store = ManifestStore.open(directory, "cluster");
        state = new ClusterState(store);
        queue = new CommandQueue(log, state, Runnable::run, Clock.system(), new SimpleMeterRegistry());
        CommandInputs inputs = new CommandInputs(
                Clock.system(),
                () -> 1,
                1,
                (short) 1,
                (resource, values) -> {},
                KafkaConfigSchema.EMPTY,
                Map.of(),
                STEP);
        controller = new ActiveController(queue, inputs);
        write(new FeatureLevelRecord()
                .setName(MetadataVersion.FEATURE_NAME)
                .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));
        write(FreshetVersion.record(FreshetVersion.SUPPORTED.newest()).message());
        write(new TopicRecord().setName("large").setTopicId(LARGE));
        write(new TopicRecord().setName("small").setTopicId(SMALL));
        addPartition(LARGE, 0, 1, 25);
        addPartition(LARGE, 1, 2, 12);
        addPartition(SMALL, 0, 3, 4);
        changeLeader();
        tick();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void removesASmallTopicAtOnce() {
        delete(SMALL);

        assertThat(state.manifests().streamIds(0, 10)).containsExactly(1L, 2L);
        assertThat(state.manifests().retiredObjects(10)).hasSize(1);
    }

    @Test
    void removesALargeTopicInSteps() {
        delete(LARGE);
        assertThat(state.manifests().stream(1)).isEmpty();

        for (long remaining = 37; remaining > 0; remaining -= STEP) {
            assertThat(segmentsOfLarge()).isEqualTo(remaining);
            assertThat(controller.removals().pendingSegments()).isEqualTo(remaining);
            tick();
        }

        requireOnlySmallRemains();
    }

    @Test
    void aNewControllerContinues() {
        delete(LARGE);
        tick();
        controller.removals().tick(state);
        log.lose();
        changeLeader();
        tick();
        assertThat(segmentsOfLarge()).isEqualTo(27);
        assertThat(controller.removals().pendingSegments()).isZero();

        log.win();
        changeLeader();
        for (int i = 0; i < 3; i++) {
            tick();
        }

        requireOnlySmallRemains();
    }

    @Test
    void aRemainingStreamBlocksNeitherAWalNorReassignments() {
        write(new PendingReassignmentRecord(new PendingReassignment(LARGE, 0, 8)));
        write(new OpenWalRecord(7, 1));
        write(new SealWalRecord(new WalSeal(7, 1, 5, Map.of(1L, 1_000L))));
        assertThat(controller.trimWal(7, 1, 5)).isCompletedExceptionally();

        delete(LARGE);
        CompletableFuture<?> trimmed = controller.trimWal(7, 1, 5);
        commit();

        assertThat(trimmed).isCompleted();
        assertThat(state.manifests().pendingReassignments()).isEmpty();
    }

    @Test
    void aRoundEndsAfterManyChangedRows() {
        addPartition(SMALL, 1, 4, 40_000);
        controller.barrier();
        CompletableFuture<?> first = controller.trimStream(4, 0, 20_000);
        CompletableFuture<?> second = controller.trimStream(4, 0, 40_000);
        commit();

        commit();

        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        commit();
        assertThat(second).isCompleted();
    }

    private void requireOnlySmallRemains() {
        assertThat(state.manifests().streamIds(0, 10)).containsExactly(3L);
        assertThat(state.manifests().summary(3).segmentCount()).isEqualTo(4);
        assertThat(state.manifests().retiredObjects(10)).hasSize(2);
        assertThat(controller.removals().pendingSegments()).isZero();
    }

    private long segmentsOfLarge() {
        return state.manifests().segments(1, 0, 100).size()
                + (long) state.manifests().segments(2, 0, 100).size();
    }

    private void addPartition(Uuid topicId, int partition, long streamId, int segmentCount) {
        write(new PartitionRecord()
                .setTopicId(topicId)
                .setPartitionId(partition)
                .setReplicas(List.of(7))
                .setIsr(List.of(7))
                .setLeader(7)
                .setLeaderEpoch(0));
        write(new StreamRecord(streamId, topicId, partition));
        long objectId = nextObjectId++;
        List<StreamSegment> segments = LongStream.range(0, segmentCount)
                .mapToObj(offset -> new StreamSegment(streamId, offset, offset + 1, objectId, 10, 1, 1))
                .toList();
        write(new ObjectRecord(objectId, 100, 0, segments));
    }

    private void write(ApiMessage record) {
        log.commit(
                state,
                List.of(
                        record instanceof FreshetRecord own
                                ? own.versioned()
                                : new ApiMessageAndVersion(record, (short) 0)));
    }

    private void delete(Uuid topicId) {
        CompletableFuture<?> deleted = controller.deleteTopics(List.of(topicId));
        commit();
        assertThat(deleted).isCompleted();
    }

    private void changeLeader() {
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.removals().onLeaderChange();
    }

    private void tick() {
        controller.removals().tick(state);
        if (log.holdsSomething()) {
            commit();
        }
    }

    private void commit() {
        controller.removals().onApplied(state, log.commit(state));
        queue.onApplied(state.appliedOffset());
    }
}
