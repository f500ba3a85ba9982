// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.partition.UndoAccess;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes.Uploaded;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.record.RemoveStreamRecord;
import io.freshet.metadata.record.TrimStreamRecord;
import io.freshet.metadata.record.UndoRecord;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoState;
import io.freshet.storage.StreamMetadata;
import io.freshet.tests.Slow;
import io.freshet.tests.sim.FaultCounts;
import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import io.freshet.tests.sim.quorum.RewritingLog;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed seeds of {@code --kind undo}, and planted bugs that it must find. */
@Simulated
class UndoSimulationTest {
    private static final int MAX_SEEDS = 20;

    @TempDir
    Path directory;

    /** Seed 1 found configurations that outlive their topic. */
    @Test
    void aFixedSeedViolatesNothing() {
        requireFine(List.of("topic is undeleted", "topic is purged", "crash"), 1);
    }

    /** Seed 5 found kept records that outlive their purged topic. */
    @Test
    @Slow.Simulation
    @Slow.Cluster
    void moreSeedsViolateNothing() {
        requireFine(
                List.of(
                        "undelete replaces a topic",
                        "deleted topic expires",
                        "records are restored",
                        "compaction",
                        "record is omitted for a broker"),
                5,
                10,
                12);
    }

    @Test
    void findsALeaderThatConfirmsWithoutUploading() {
        Sabotage sabotage = onBrokers((real, node) -> {
            node.addListener((delta, image) -> node.undo().all(Closing.class).forEach(closing -> {
                TopicImage topic = image.topics().getTopic(closing.topicId());
                if (topic != null) {
                    List<Uploaded> all = topic.partitions().entrySet().stream()
                            .map(each -> new Uploaded(topic.id(), each.getKey(), each.getValue().leaderEpoch, false))
                            .toList();
                    var unused = node.controller().submit(UndoCommandTypes.CONFIRM_UPLOADED, all);
                }
            }));
            return real;
        });
        requireFound(1, "is kept without the acknowledged", QuorumSabotage.NONE, sabotage);
    }

    @Test
    void findsAClosingPartitionThatAcceptsAppends() {
        requireFound(9, "is kept without the acknowledged", QuorumSabotage.NONE, ignoring(Closing.class));
    }

    @Test
    void findsDeletedRecordsThatAreServed() {
        requireFound(2, "serves deleted records", QuorumSabotage.NONE, ignoring(KeptRecords.class));
    }

    @Test
    void findsKeptRecordsThatAreTrimmed() {
        Sabotage sabotage = onBrokers((real, node) -> new UndoAccess(
                real.state(),
                real.defaults(),
                keep -> CompletableFuture.completedFuture(false),
                real.allowsDeferredTrims(),
                real.moveStart()));
        requireFound(4, "is trimmed, but must keep", QuorumSabotage.NONE, sabotage);
    }

    @Test
    void findsAKeptTopicWhoseStreamsAreRemoved() {
        QuorumSabotage sabotage = rewriting(entry -> entry.message() instanceof UndoRecord change
                ? UndoState.NONE
                        .with(change)
                        .all(DeletedTopic.class)
                        .map(UndoCodec::remove)
                        .findAny()
                        .orElse(entry)
                : entry);
        requireFound(1, "neither purged nor has expired", sabotage, Sabotage.NONE);
    }

    @Test
    @Slow.Simulation
    @Slow.Cluster
    void findsAPurgeThatLeavesStreams() {
        QuorumSabotage sabotage = rewriting(entry -> entry.message() instanceof RemoveStreamRecord last
                ? new TrimStreamRecord(last.streamId(), 1, last.removedAtMs()).versioned()
                : entry);
        requireFound(1, "of deleted topics remain", sabotage, Sabotage.NONE);
    }

    @Test
    @Slow.Simulation
    @Slow.Cluster
    void findsASweepThatDeletesLiveObjects() {
        Sabotage sabotage = new Sabotage() {
            @Override
            public StreamMetadata metadata(StreamMetadata real) {
                return (StreamMetadata) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {StreamMetadata.class},
                        (proxy, method, arguments) -> method.getName().equals("unknownObjects")
                                ? CompletableFuture.completedFuture(Set.copyOf((Collection<?>) arguments[0]))
                                : method.invoke(real, arguments));
            }
        };
        requireFound(1, "is deleted while a manifest contains it", QuorumSabotage.NONE, sabotage);
    }

    private static Sabotage onBrokers(BiFunction<UndoAccess, MetadataNode, UndoAccess> change) {
        return new Sabotage() {
            @Override
            public UndoAccess undo(UndoAccess real, MetadataNode node) {
                return change.apply(real, node);
            }
        };
    }

    /** Partitions do not see the entries of this kind. */
    private static Sabotage ignoring(Class<? extends UndoEntry> kind) {
        return onBrokers((real, node) -> new UndoAccess(
                () -> without(node.undo(), kind),
                real.defaults(),
                real.keep(),
                real.allowsDeferredTrims(),
                real.moveStart()));
    }

    private static UndoState without(UndoState state, Class<? extends UndoEntry> kind) {
        UndoState rest = state;
        for (UndoEntry entry : state.all(kind).toList()) {
            rest = rest.with((UndoRecord) UndoCodec.remove(entry).message());
        }
        return rest;
    }

    private static QuorumSabotage rewriting(UnaryOperator<ApiMessageAndVersion> rewrite) {
        return new QuorumSabotage() {
            @Override
            public MetadataLog log(MetadataLog real) {
                return new RewritingLog(real, rewrite);
            }
        };
    }

    private void requireFine(List<String> events, long... seeds) {
        FaultCounts counts = new FaultCounts();
        try (StatePool states = new StatePool(directory)) {
            for (long seed : seeds) {
                Outcome outcome = WholeSimulation.runWithUndo(seed, QuorumSabotage.NONE, Sabotage.NONE, states, null);
                assertThat(outcome.violation())
                        .as("bin/freshet-sim --kind undo --seed " + seed)
                        .isNull();
                counts.addAll(outcome.counts());
            }
        }
        assertThat(counts.all().keySet()).containsAll(events);
    }

    /** @param firstSeed one that finds the bug today, which saves time */
    private void requireFound(int firstSeed, String expected, QuorumSabotage ofQuorum, Sabotage ofStorage) {
        String violation = null;
        try (StatePool states = new StatePool(directory)) {
            for (int seed = firstSeed; seed < firstSeed + MAX_SEEDS && violation == null; seed++) {
                violation = WholeSimulation.runWithUndo(seed, ofQuorum, ofStorage, states, null)
                        .violation();
            }
        }
        assertThat(violation).contains(expected);
    }
}
