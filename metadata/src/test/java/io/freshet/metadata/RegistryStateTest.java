// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.Entry;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.log.SnapshotBatches;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.FrozenState;
import io.freshet.metadata.state.ManifestStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The schema registry's command and rows. */
class RegistryStateTest {
    @TempDir
    Path root;

    private Path directory;

    @BeforeEach
    void format() {
        directory = root.resolve("voter");
        TestNode.format(directory);
    }

    @Test
    void aViewKeepsItsRevisionAndScansInByteOrder() {
        try (TestNode node = TestNode.start(directory)) {
            commit(node, put("a", "0"), put("b/\uD83D\uDE00", "3"), put("b/\uFFFD", "2"), put("b/", ""), put("c", "4"));
            try (RegistryView first = node.node.registry()) {
                commit(node, new Change("b/", null), put("a", "changed"));

                assertThat(first.revision()).isEqualTo(1);
                assertThat(first.get("a")).isEqualTo("0");
                assertThat(first.scan("b/", "", 9)).extracting(Entry::value).containsExactly("", "2", "3");
                assertThat(first.scan("b/", "b/", 1)).containsExactly(new Entry("b/\uFFFD", "2"));
                assertThat(first.scan("b/", "a", 9)).hasSize(3);
                assertThat(first.scan("b/", "c", 9)).isEmpty();
            }
            try (RegistryView second = node.node.registry()) {
                assertThat(second.get("b/")).isNull();
                assertThat(second.scan("", "", 9)).extracting(Entry::value).containsExactly("changed", "2", "3", "4");
            }
        }
    }

    @Test
    void appliesEachCommitOnceInOrderAndRejectsAnotherHistory() {
        RegistryCommit first = new RegistryCommit(1, 0, List.of(put("a", "1")));
        RegistryCommit second = new RegistryCommit(2, first.checksum(), List.of(put("a", "2")));
        try (TestNode node = TestNode.start(directory)) {
            assertThat(apply(node, second)).isZero();
            assertThat(apply(node, first)).isEqualTo(1);
            assertThatThrownBy(() -> apply(node, new RegistryCommit(2, 7, List.of())))
                    .hasMessageContaining("does not continue revision 1");
            assertThat(apply(node, first, second)).isEqualTo(2);
            assertThat(apply(node, first)).isEqualTo(2);
            assertThatThrownBy(() -> apply(node, new RegistryCommit(1, 0, List.of(put("a", "other")))))
                    .hasMessageContaining("differs from the commit that the cluster applied");
            try (RegistryView view = node.node.registry()) {
                assertThat(view.get("a")).isEqualTo("2");
            }
        }
    }

    @Test
    void belowTheFeatureLevelTheDatabaseHasOnlyTheReleasedColumnFamilies() throws RocksDBException {
        MetadataNodeConfig config = TestNode.config(directory, TestNode.NODE_ID, 1 << 20, Map.of())
                .withVersions(new FreshetVersion.Range(FreshetVersion.SINGLE, FreshetVersion.TABLES));
        try (TestNode node = TestNode.start(config, Clock.system()).register()) {
            assertThatThrownBy(() -> commit(node, put("a", "1")))
                    .hasMessageContaining("upgrade --feature freshet.version=4");
            assertThat(TestNode.get(node.node.snapshotNow())).isTrue();
        }
        try (Options options = new Options()) {
            assertThat(RocksDB.listColumnFamilies(
                            options, directory.resolve("manifests").toString()))
                    .map(name -> new String(name, StandardCharsets.UTF_8))
                    .containsExactlyInAnyOrder(
                            "default",
                            "streams",
                            "partitions",
                            "manifests",
                            "objects",
                            "retired",
                            "wals",
                            "wal_ends",
                            "wal_floors",
                            "members",
                            "move_wishes",
                            "lane_changes");
        }
    }

    @Test
    void commitsOfTheMaximumSizeSurviveASnapshotAndTheLossOfTheTables() {
        byte[] noise = new byte[RegistryStore.MAX_COMMIT_BYTES];
        new Random(1).nextBytes(noise);
        String value = Base64.getEncoder().encodeToString(noise).substring(0, RegistryStore.MAX_COMMIT_BYTES - 1);
        try (TestNode node = TestNode.start(directory)) {
            List.of("a", "b", "c").forEach(key -> commit(node, put(key, value)));
            assertThatThrownBy(() -> commit(node, put("dd", value))).hasMessageContaining("split the request");
            assertThat(TestNode.get(node.node.snapshotNow())).isTrue();
            commit(node, new Change("b", null));
        }
        for (boolean losesTables : List.of(false, true)) {
            if (losesTables) {
                TestNode.delete(directory.resolve("manifests"));
            }
            try (TestNode node = TestNode.start(directory);
                    RegistryView view = node.node.registry()) {
                assertThat(view.revision()).isEqualTo(4);
                assertThat(view.scan("", "", 9)).extracting(Entry::key).containsExactly("a", "c");
                assertThat(value.equals(view.get("c"))).isTrue();
            }
        }
    }

    @Test
    void aBrokerOnlyNodeLoadsTheRowsOfASnapshotAndNeverShowsAPartOfThem() {
        List<Batch<ApiMessageAndVersion>> snapshot = new ArrayList<>();
        try (TestNode node = TestNode.start(directory)) {
            commit(node, put("a", "1"));
            try (FrozenState frozen = node.node.state().freeze()) {
                SnapshotBatches batches = new SnapshotBatches(batch -> snapshot.add(Batch.data(0, 1, 0, 0, batch)));
                SnapshotRecords.forEach(frozen, batches);
                batches.flush();
            }
        }
        try (ManifestStore store = ManifestStore.openPartial(root.resolve("broker"), "cluster")) {
            ClusterState state = new ClusterState(store);
            state.load(
                    snapshot.stream()
                            .map(batch -> {
                                assertThatThrownBy(state::registry).hasMessageContaining("loading a metadata snapshot");
                                return batch;
                            })
                            .iterator(),
                    new OffsetAndEpoch(100, 1),
                    0);
            try (RegistryView view = state.registry()) {
                assertThat(view.get("a")).isEqualTo("1");
            }
        }
    }

    private static Change put(String key, String value) {
        return new Change(key, value);
    }

    private static void commit(TestNode node, Change... changes) {
        try (RegistryView view = node.node.registry()) {
            assertThat(apply(node, new RegistryCommit(view.revision() + 1, view.checksum(), List.of(changes))))
                    .isEqualTo(view.revision() + 1);
        }
    }

    private static long apply(TestNode node, RegistryCommit... commits) {
        return TestNode.get(node.controller.applyRegistryCommits(List.of(commits)));
    }
}
