// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes.Keep;
import io.freshet.metadata.command.UndoCommandTypes.Restore;
import io.freshet.metadata.command.UndoCommandTypes.Restored;
import io.freshet.metadata.command.UndoCommandTypes.Undelete;
import io.freshet.metadata.command.UndoCommandTypes.Uploaded;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.StreamRecord;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller's rules for undo that depend on time. */
class UndoMaintenanceTest {
    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final int BROKER = 7;
    private static final Duration KEPT = Duration.ofHours(16);

    @TempDir
    Path directory;

    private final HeldLog log = new HeldLog();
    private long nowMs = 1;
    private ManifestStore store;
    private ClusterState state;
    private CommandQueue queue;
    private ActiveController controller;

    /** Streams 1 and 2 are the partitions of the topic, with ten segments each. */
    @BeforeEach
    void lead() {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long nanoTime() {
                return nowMs * 1_000_000;
            }
        };
        store = ManifestStore.open(directory, "cluster");
        state = new ClusterState(store);
        queue = new CommandQueue(log, state, Runnable::run, clock, new SimpleMeterRegistry());
        controller = new ActiveController(
                queue,
                new CommandInputs(
                        clock,
                        () -> 5,
                        1,
                        (short) 1,
                        (resource, values) -> {},
                        KafkaConfigSchema.EMPTY,
                        Map.of(UndoState.RETENTION_MS_CONFIG, KEPT.toMillis())));
        write(new FeatureLevelRecord()
                .setName(MetadataVersion.FEATURE_NAME)
                .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));
        write(FreshetVersion.record(FreshetVersion.UNDO).message());
        register(false);
        write(new TopicRecord().setName("orders").setTopicId(TOPIC));
        for (int partition = 0; partition < 2; partition++) {
            long id = partition + 1L;
            write(new PartitionRecord()
                    .setTopicId(TOPIC)
                    .setPartitionId(partition)
                    .setReplicas(List.of(BROKER))
                    .setIsr(List.of(BROKER))
                    .setLeader(BROKER)
                    .setLeaderEpoch(3));
            write(new StreamRecord(id, TOPIC, partition));
            write(new ObjectRecord(
                    id,
                    100,
                    0,
                    LongStream.range(0, 10)
                            .mapToObj(offset -> new StreamSegment(id, offset, offset + 1, id, 10, 1, 1))
                            .toList()));
        }
        queue.onLeaderChange(log.leaderAndEpoch());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aTopicIsDeletedWhenItsCurrentLeadersHaveConfirmed() {
        run(controller.deleteTopics(List.of(TOPIC)));
        confirm(0, 3);
        confirm(1, 2);
        pass(Duration.ofSeconds(60));
        assertThat(state.image().topics().getTopic(TOPIC)).isNotNull();

        confirm(1, 3);

        assertThat(deleted().incompletePartitions()).isEmpty();
        assertThat(deleted().sizeBytes()).isEqualTo(200);
        pass(KEPT.minusMinutes(1));
        assertThat(state.manifests().retiredObjects(10)).isEmpty();
        pass(Duration.ofMinutes(1));
        assertThat(state.manifests().streamIds(0, 10)).isEmpty();
        assertThat(state.manifests().retiredObjects(10)).hasSize(2);
    }

    @Test
    void anOfflinePartitionIsIncompleteAndContinuesInANewEra() {
        run(controller.deleteTopics(List.of(TOPIC)));
        confirm(0, 3);
        register(true);
        pass(Duration.ofSeconds(21));
        assertThat(deleted().incompletePartitions()).containsExactly(1);

        register(false);
        run(controller.undeleteTopic(new Undelete(TOPIC, "orders", Uuid.ZERO_UUID)));

        assertThat(state.manifests().stream(2)).contains(new StreamState(2, LeaderEras.next(3), BROKER, 0, 10));
        assertThat(state.undo()
                        .originalId(state.image().topics().getTopic("orders").id()))
                .isEqualTo(TOPIC);
    }

    @Test
    void aPartitionWithAnOpenTransactionIsIncomplete() {
        run(controller.deleteTopics(List.of(TOPIC)));
        run(controller.submit(UndoCommandTypes.CONFIRM_UPLOADED, List.of(new Uploaded(TOPIC, 0, 3, true))));
        confirm(1, 3);

        assertThat(deleted().incompletePartitions()).containsExactly(0);
    }

    @Test
    void turningUndoOffLeavesEarlierRecordsKeptAndAddsNone() {
        write(UndoCodec.put(new Lowered(TOPIC.toString(), KEPT.toMillis())).message());
        keep(3, false);
        write(new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("")
                .setName(UndoState.RETENTION_MS_CONFIG)
                .setValue("0"));

        pass(Duration.ofSeconds(1));
        assertThat(state.undo().lowered(TOPIC)).isEmpty();
        assertThat(releasedOffset()).isZero();
        assertThat(keep(6, false)).isFalse();
        pass(KEPT.plusHours(1));
        assertThat(keep(7, false)).isFalse();
    }

    @Test
    void aPurgeEndsADeletionThatWaits() {
        run(controller.deleteTopics(List.of(TOPIC)));
        run(controller.submit(UndoCommandTypes.PURGE, List.of(TOPIC)));
        pass(Duration.ofSeconds(1));

        assertThat(state.manifests().streamIds(0, 10)).isEmpty();
        assertThat(state.undo().hasAny(DeletedTopic.class)).isFalse();
    }

    @Test
    void eachDeletionOfRecordsIsKeptForItsOwnTime() {
        assertThat(keep(2, true)).as("ordinary expiry").isFalse();
        assertThat(keep(3, false)).isTrue();
        pass(Duration.ofHours(8));
        assertThat(keep(6, false)).isTrue();
        assertThat(keep(7, true)).as("expiry after kept records").isTrue();
        pass(Duration.ofHours(10));

        assertThat(run(controller.submit(UndoCommandTypes.RESTORE_RECORDS, new Restore(TOPIC, RetentionLimits.NONE))))
                .containsExactly(new Restored(0, 3, 7));
        assertThat(state.undo().get(KeptRecords.class, 1L).orElseThrow().releasedOffset())
                .isEqualTo(3);
        run(controller.trimStream(1, 4, 3));
        pass(Duration.ofSeconds(1));
        assertThat(state.undo().hasAny(KeptRecords.class)).isFalse();
    }

    @Test
    void aLowerDefaultRetentionMarksAllTopicsForAWhile() {
        run(controller.submit(UndoCommandTypes.REPORT_RETENTION, new RetentionLimits(1_000, -1, true)));
        run(controller.submit(UndoCommandTypes.REPORT_RETENTION, new RetentionLimits(2_000, -1, true)));
        assertThat(state.undo().lowered(TOPIC)).isEmpty();

        run(controller.submit(UndoCommandTypes.REPORT_RETENTION, new RetentionLimits(2_000, 1 << 30, true)));

        assertThat(state.undo().lowered(TOPIC)).isPresent();
        pass(KEPT);
        assertThat(state.undo().lowered(TOPIC)).isEmpty();
    }

    @Test
    void aDefaultThatTheTopicOverridesMarksNothing() {
        write(new ConfigRecord()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("orders")
                .setName("retention.ms")
                .setValue("5000"));
        run(controller.submit(UndoCommandTypes.REPORT_RETENTION, new RetentionLimits(2_000, -1, true)));
        run(controller.submit(UndoCommandTypes.REPORT_RETENTION, new RetentionLimits(1_000, -1, true)));
        assertThat(state.undo().hasAny(Lowered.class)).isFalse();
    }

    @Test
    void theMarkOfAClusterIsLimitedAndPurgedByTopic() {
        write(FreshetVersion.record(FreshetVersion.BOUNDED_UNDO).message());
        write(UndoCodec.put(new Lowered(Lowered.CLUSTER, 9_000)).message());
        pass(Duration.ofSeconds(1));
        for (long[] report : new long[][] {{8_000, 1}, {9_000, 100}, {9_000, 200}}) {
            run(controller.submit(
                    UndoCommandTypes.REPORT_HELD,
                    List.of(new Lowered(TOPIC.toString(), report[0], Map.of(0, report[1])))));
        }
        assertThat(state.undo().lowered(TOPIC)).contains(new Lowered(TOPIC.toString(), 9_000, Map.of(0, 100L)));

        run(controller.submit(UndoCommandTypes.PURGE, List.of(TOPIC)));
        assertThat(state.undo().lowered(TOPIC)).isEmpty();
    }

    @Test
    void anEarlyReleaseTakesTheOldestDataAndStartsNoErasure() {
        write(FreshetVersion.record(FreshetVersion.BOUNDED_UNDO).message());
        keep(3, false);
        pass(Duration.ofHours(2));
        keep(6, false);
        assertThat(run(controller.submit(UndoCommandTypes.RELEASE_OLDEST, 1L))).isEqualTo(10);
        assertThat(releasedOffset()).isEqualTo(3);

        run(controller.deleteTopics(List.of(TOPIC)));
        confirm(0, 3);
        confirm(1, 3);
        assertThat(run(controller.submit(UndoCommandTypes.RELEASE_OLDEST, 1L))).isEqualTo(200);
        pass(Duration.ofSeconds(1));
        assertThat(state.manifests().retiredObjects(10)).hasSize(2);
        assertThat(state.undo().purgedAtMs()).isZero();
    }

    @Test
    void anUpgradedClusterKeepsNothingByDefault() {
        assertThat(state.undo().retentionMs(state.image(), Map.of(UndoState.INITIAL_RETENTION_MS, 5L)))
                .isZero();
    }

    private long releasedOffset() {
        return state.undo().get(KeptRecords.class, 1L).orElseThrow().releasedOffset();
    }

    private DeletedTopic deleted() {
        return state.undo().get(DeletedTopic.class, TOPIC).orElseThrow();
    }

    private boolean keep(long endOffset, boolean isExpiry) {
        return run(controller.submit(
                UndoCommandTypes.KEEP_RECORDS, new Keep(1, 3, endOffset, 10, isExpiry, RetentionLimits.NONE)));
    }

    private void confirm(int partition, int leaderEpoch) {
        run(controller.submit(
                UndoCommandTypes.CONFIRM_UPLOADED, List.of(new Uploaded(TOPIC, partition, leaderEpoch, false))));
    }

    private void register(boolean isFenced) {
        write(new RegisterBrokerRecord().setBrokerId(BROKER).setBrokerEpoch(1).setFenced(isFenced));
    }

    private void pass(Duration time) {
        nowMs += time.toMillis();
        controller.undo().tick(state);
        commit();
        controller.removals().tick(state);
        commit();
    }

    private <T> T run(CompletableFuture<T> command) {
        commit();
        assertThat(command).isDone();
        return command.join();
    }

    private void commit() {
        while (log.holdsSomething()) {
            controller.removals().onApplied(state, log.commit(state));
            queue.onApplied(state.appliedOffset());
        }
    }

    private void write(ApiMessage record) {
        log.commit(state, List.of(new ApiMessageAndVersion(record, (short) 0)));
    }
}
