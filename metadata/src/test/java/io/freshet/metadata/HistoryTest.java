// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataRebuild.Bounds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories whose parts come from different histories, as operators make them. */
class HistoryTest {
    private static final String LOG = "__cluster_metadata-0";
    private static final String MANIFESTS = "manifests";

    @TempDir
    Path temp;

    private Path directory(String name) {
        return temp.resolve(name);
    }

    /** A log from a backup beside the tables of today. */
    @Test
    void forgetsTablesThatAreAheadOfARestoredLog() {
        Path directory = directory("a");
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory).register()) {
            node.createTopic("old", 1);
        }
        TestNode.copy(directory, directory("backup"));
        try (TestNode node = TestNode.start(directory).register()) {
            for (int i = 0; i < 20; i++) {
                append(node, node.createTopic("lost" + i, 1).topicId());
            }
        }
        TestNode.delete(directory.resolve(LOG));
        TestNode.copy(directory("backup").resolve(LOG), directory.resolve(LOG));
        requireIntact(directory, "old");
    }

    /** A voter is reformatted under its old id while its tables remain. */
    @Test
    void forgetsTablesOfADirectoryThatWasReformatted() {
        Path directory = directory("a");
        TestNode.format(directory);
        String clusterId = MetadataFormat.clusterId(directory);
        try (TestNode node = TestNode.start(directory).register()) {
            for (int i = 0; i < 20; i++) {
                append(node, node.createTopic("lost" + i, 1).topicId());
            }
        }
        TestNode.copy(directory.resolve(MANIFESTS), directory("b").resolve(MANIFESTS));
        MetadataFormat.format(directory("b"), clusterId, TestNode.NODE_ID, Uuid.randomUuid(), "localhost", 9093);
        requireIntact(directory("b"));
    }

    /** Checks that acknowledged changes are in the tables, including after a restart and after the tables are rebuilt. */
    private static void requireIntact(Path directory, String... topics) {
        Uuid created;
        try (TestNode node = TestNode.start(directory).register()) {
            assertThat(node.node.image().topics().topicsByName().keySet()).containsExactlyInAnyOrder(topics);
            assertThat(node.node.manifests().streamIds(0, 100)).hasSize(topics.length);
            created = node.createTopic("new", 1).topicId();
            append(node, created);
        }
        RecoveryTest.Contents before;
        try (TestNode node = TestNode.start(directory)) {
            assertThat(node.node.manifests().segments(node.stream(created, 0), 0, 10))
                    .hasSize(1);
            before = RecoveryTest.Contents.of(node.node);
        }
        TestNode.delete(directory.resolve(MANIFESTS));
        try (TestNode node = TestNode.start(directory)) {
            assertThat(RecoveryTest.Contents.of(node.node)).isEqualTo(before);
        }
    }

    private static void append(TestNode node, Uuid topic) {
        long stream = node.stream(topic, 0);
        long object = node.reserveId();
        assertThat(node.commit(object, node.segment(stream, 0, 10, object))).isEmpty();
    }

    /** Most voters were restored from a backup; one kept log and tables of what they have lost. */
    @Test
    @Tag("slow")
    @Tag("cluster")
    void followsALeaderThatCutsItsHistory() {
        Path directory = directory("quorum");
        try (TestQuorum quorum = TestQuorum.start(directory, FreshetVersion.SUPPORTED)) {
            createTopics(quorum, "old");
            for (String log : List.of("node-1/" + LOG, "node-2/" + LOG)) {
                TestNode.copy(directory.resolve(log), directory("backup").resolve(log));
            }
            createTopics(quorum, "lost1", "lost2", "lost3", "lost4");
            // The first that goes takes part in no later election: else it might win the next one, with what the others
            // have lost.
            List.of(3, 1, 2).forEach(quorum::stop);
            for (String log : List.of("node-1/" + LOG, "node-2/" + LOG)) {
                TestNode.delete(directory.resolve(log));
                TestNode.copy(directory("backup").resolve(log), directory.resolve(log));
            }
            start(quorum, 1, 2);
            start(quorum, 3);
            createTopics(quorum, "new1", "new2", "new3", "new4", "new5", "new6");
            TestNode restored = Objects.requireNonNull(quorum.nodes.get(1));
            TestNode cut = Objects.requireNonNull(quorum.nodes.get(3));
            TestNode.get(restored.controller.barrier());
            TestNode.get(cut.controller.barrier());
            assertThat(cut.node.image().topics())
                    .isEqualTo(restored.node.image().topics());
            assertThat(cut.node.manifests().streamIds(0, 100))
                    .hasSize(7)
                    .isEqualTo(restored.node.manifests().streamIds(0, 100));
            for (String name : List.of("old", "new1", "new6")) {
                Uuid topic = Objects.requireNonNull(cut.node.image().topics().getTopic(name))
                        .id();
                assertThat(cut.stream(topic, 0)).isEqualTo(restored.stream(topic, 0));
            }
        }
    }

    private static void start(TestQuorum quorum, int... ids) {
        for (int id : ids) {
            quorum.open(id, FreshetVersion.SUPPORTED);
        }
        for (int id : ids) {
            TestNode.get(Objects.requireNonNull(quorum.nodes.get(id)).node.ready());
        }
    }

    private static void createTopics(TestQuorum quorum, String... names) {
        TestNode node = Objects.requireNonNull(quorum.nodes.get(1)).register();
        for (String name : names) {
            assertThat(node.createTopic(name, 1).errorCode()).isZero();
        }
    }

    @Test
    void rejectsALogWhoseBeginningNothingHolds() throws IOException {
        Path directory = directory("a");
        new MetadataRebuild(TestNode.NODE_ID, 0)
                .finish(
                        directory,
                        "cluster",
                        "CONTROLLER",
                        new MetadataFormat.Voter(TestNode.NODE_ID, Uuid.randomUuid(), "localhost", 9093),
                        new Bounds(1, 1, 1, 1000));
        try (TestNode node = TestNode.start(directory).register()) {
            node.createTopic("kept", 1);
        }
        List<Path> snapshots;
        try (Stream<Path> files = Files.list(directory.resolve(LOG))) {
            snapshots = files.filter(file -> file.toString().endsWith(".checkpoint"))
                    .toList();
        }
        assertThat(snapshots).hasSize(1);
        Files.delete(snapshots.get(0));
        assertThatThrownBy(() -> TestNode.start(directory))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CORRUPT))
                .hasMessageContaining("no snapshot covers the offsets before its first record")
                .hasMessageContaining("Restore all files of the directory");
    }
}
