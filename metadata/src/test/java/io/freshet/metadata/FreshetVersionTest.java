// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.ControllerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.FreshetVersion.Range;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that older nodes cannot read are written only after all nodes are upgraded and the operator has raised the feature level. */
class FreshetVersionTest {
    private static final Range OLD = new Range(FreshetVersion.SINGLE, FreshetVersion.SINGLE);
    private static final Range NEW = FreshetVersion.SUPPORTED;
    private static final WalLanes OFFER = WalLanes.of(List.of(WalLanes.EXPRESS)).withReplica(true);

    @TempDir
    Path directory;

    @Test
    void newClusterBeginsAtTheNewestLevel() {
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory).register()) {
            assertThat(level(node)).isEqualTo(NEW.newest());
            assertThat(node.node.manifests().member(TestNode.NODE_ID)).isPresent();
            assertThat(update(node, FreshetVersion.FEATURE_NAME, 1))
                    .matches(error -> error.error() == Errors.INVALID_UPDATE_VERSION)
                    .matches(error -> error.message().contains("Cannot downgrade"));
            assertThat(update(node, FreshetVersion.FEATURE_NAME, 99).message())
                    .contains("supports", "1 to " + NEW.newest(), "level 99 was requested");
            assertThat(update(node, "no.such.feature", 1).error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        }
        assertThatThrownBy(() -> start(OLD))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                .hasMessageContaining("upgrade this node");
    }

    @Test
    void olderLevelWritesNothingNewAndGoesBackAndForth() {
        TestNode.format(directory);
        try (TestNode old = start(OLD).register()) {
            assertThat(level(old)).isEqualTo(FreshetVersion.SINGLE);
            assertThat(old.createTopic("t", 2).errorCode()).isZero();
        }
        try (TestNode upgraded = start(NEW).register()) {
            assertThat(level(upgraded)).isEqualTo(FreshetVersion.SINGLE);
            assertThat(upgraded.node.manifests().member(TestNode.NODE_ID)).isEmpty();
            assertThatThrownBy(() -> TestNode.get(upgraded.controller.drainBroker(TestNode.NODE_ID, true)))
                    .isInstanceOf(FreshetException.class)
                    .hasMessageContaining("upgrade --feature freshet.version=2");
            assertThatThrownBy(() -> TestNode.get(
                            upgraded.controller.swapCatalogEntries(List.of(new EntryChange("t", null, "there")))))
                    .isInstanceOf(FreshetException.class)
                    .hasMessageContaining("upgrade --feature freshet.version=3");
            WalPlacement own = new WalPlacement(1, List.of(new WalStore("s3://wal", "mark")));
            assertThatThrownBy(() ->
                            TestNode.get(upgraded.controller.placeWal(TestNode.NODE_ID, upgraded.brokerEpoch, own)))
                    .hasMessageContaining("upgrade --feature freshet.version=4");
        }
        try (TestNode back = start(OLD).register()) {
            assertThat(level(back)).isEqualTo(FreshetVersion.SINGLE);
        }
        try (TestNode upgraded = start(NEW).register()) {
            assertThat(update(upgraded, FreshetVersion.FEATURE_NAME, 2).error()).isEqualTo(Errors.NONE);
            assertThat(update(upgraded, FreshetVersion.FEATURE_NAME, 2).error()).isEqualTo(Errors.NONE);
            assertThat(level(upgraded)).isEqualTo(FreshetVersion.CLUSTER);
            assertThat(upgraded.node
                            .manifests()
                            .member(TestNode.NODE_ID)
                            .orElseThrow()
                            .walLanes())
                    .containsExactly("block", "s3");
            TestNode.get(upgraded.controller.drainBroker(TestNode.NODE_ID, true));
        }
    }

    @Test
    void offerOfAReplicaIsRecordedFromItsLevelOnAndCannotBeDowngraded() {
        Range previous = new Range(FreshetVersion.SINGLE, FreshetVersion.PAGED_INDEXES);
        TestNode.format(directory);
        start(previous).close();
        try (TestNode node = start(NEW)) {
            long brokerEpoch = registerWithReplica(node);
            assertThat(lanes(node)).isEqualTo(OFFER.withReplica(false));
            TestNode.get(node.controller.noteLanes(TestNode.NODE_ID, brokerEpoch, OFFER.lateSince(1)));
            assertThat(lanes(node)).isEqualTo(OFFER.lateSince(1).withReplica(false));

            assertThat(update(node, FreshetVersion.FEATURE_NAME, FreshetVersion.BROKER_REPLICAS)
                            .error())
                    .isEqualTo(Errors.NONE);
            TestNode.get(node.controller.noteLanes(TestNode.NODE_ID, brokerEpoch, OFFER));
            assertThat(lanes(node)).isEqualTo(OFFER);
            assertThat(update(node, FreshetVersion.FEATURE_NAME, previous.newest())
                            .message())
                    .contains("Cannot downgrade freshet.version from 7 to 6", "older versions cannot read");
        }
        assertThatThrownBy(() -> start(previous)).hasMessageContaining("upgrade this node");
    }

    @Test
    void loadReportsAreCompleteAtOlderLevels() {
        TestNode.format(directory);
        start(new Range(FreshetVersion.SINGLE, FreshetVersion.SCALE)).close();
        try (TestNode node = start(NEW).register()) {
            List<Uuid> topics = List.of(node.createTopic("t", 1).topicId());
            TestNode.get(node.controller.reportLoads(
                    new LoadReport(TestNode.NODE_ID, node.brokerEpoch, List.of(), Load.NONE, topics)));
            assertThat(level(node)).isEqualTo(FreshetVersion.SCALE);
            assertThat(TestNode.get(node.controller.describeBalance()).notes())
                    .anyMatch(note -> note.contains("idempotence (1 now)"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void offerOfAReplicaSurvivesADrainAndARebuildOfTheTables(boolean hasSnapshot) {
        TestNode.format(directory);
        try (TestNode node = start(NEW)) {
            registerWithReplica(node);
            TestNode.get(node.controller.drainBroker(TestNode.NODE_ID, true));
            assertThat(lanes(node)).isEqualTo(OFFER);
            if (hasSnapshot) {
                assertThat(TestNode.get(node.node.snapshotNow())).isTrue();
            }
        }
        TestNode.delete(directory.resolve("manifests"));
        try (TestNode node = start(NEW)) {
            assertThat(lanes(node)).isEqualTo(OFFER);
        }
    }

    @Test
    void quorumOfMixedVersionsWorksAndRisesWhenAllAreNew() {
        Set<Long> ids = new HashSet<>();
        try (TestQuorum quorum = TestQuorum.start(directory, OLD)) {
            quorum.nodes.forEach((id, node) -> registerController(node, id, OLD));
            for (int id = 1; id <= 3; id++) {
                quorum.stop(id);
                TestNode upgraded = quorum.open(id, NEW);
                TestNode.get(upgraded.node.ready());
                if (id < 3) {
                    registerController(upgraded, id, NEW);
                    assertThat(ids.add(upgraded.reserveId())).isTrue();
                    assertThat(update(upgraded, FreshetVersion.FEATURE_NAME, 2).message())
                            .contains("Controller", "supports freshet.version 1 to 1, but level 2 was requested");
                }
            }
            TestNode last = Objects.requireNonNull(quorum.nodes.get(3));
            registerController(last, 3, NEW);
            assertThat(register(last, OLD)).isNull();
            assertThat(update(last, FreshetVersion.FEATURE_NAME, 2).message()).contains("Broker 3 supports");
            assertThat(register(last, NEW)).isNull();
            assertThat(update(last, FreshetVersion.FEATURE_NAME, 2).error()).isEqualTo(Errors.NONE);
            assertThat(register(last, OLD)).contains("install a version that supports this level");
            quorum.nodes.values().forEach(node -> {
                TestNode.get(node.controller.barrier());
                assertThat(level(node)).isEqualTo(FreshetVersion.CLUSTER);
                assertThat(ids.add(node.reserveId())).isTrue();
            });
        }
    }

    @Test
    void aControllerThatDoesNotVoteCanBeForgotten() {
        TestNode.format(directory);
        try (TestNode node = start(FreshetVersion.SUPPORTED)) {
            registerController(node, 1, FreshetVersion.SUPPORTED);
            registerController(node, 9, FreshetVersion.SUPPORTED);

            TestNode.get(node.controller.unregisterController(9));

            assertThat(node.node.image().cluster().controllers()).containsOnlyKeys(1);
            assertThatThrownBy(() -> TestNode.get(node.controller.unregisterController(9)))
                    .hasMessageContaining("not currently registered");
            assertThatThrownBy(() -> TestNode.get(node.controller.unregisterController(1)))
                    .hasMessageContaining("remove-controller");
        }
    }

    private TestNode start(Range versions) {
        return TestNode.start(
                TestNode.config(directory, TestNode.NODE_ID, MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES, Map.of())
                        .withVersions(versions),
                Clock.system());
    }

    private static long registerWithReplica(TestNode node) {
        return TestNode.get(node.controller.registerBroker(
                        new BrokerSpec(TestNode.NODE_ID, Uuid.randomUuid(), List.of(), null, OFFER)))
                .brokerEpoch();
    }

    private static WalLanes lanes(TestNode node) {
        return node.node.manifests().member(TestNode.NODE_ID).orElseThrow().lanes();
    }

    private static short level(TestNode node) {
        return FreshetVersion.of(node.node.image());
    }

    private static ApiError update(TestNode node, String feature, int level) {
        UpdateFeaturesRequestData request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(new FeatureUpdateKey()
                        .setFeature(feature)
                        .setMaxVersionLevel((short) level)
                        .setUpgradeType((byte) 1));
        return TestNode.get(node.controller.updateFeatures(request));
    }

    private static void registerController(TestNode node, int id, Range versions) {
        TestNode.get(
                node.controller.registerController(new ControllerSpec(id, Uuid.randomUuid(), List.of(), versions)));
    }

    /** Null, or why not. */
    private static @Nullable String register(TestNode node, Range versions) {
        BrokerSpec spec = new BrokerSpec(
                3,
                Uuid.randomUuid(),
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092)),
                null,
                WalLanes.of(List.of("s3")),
                versions);
        try {
            ClusterController.RegisteredBroker registered = TestNode.get(node.controller.registerBroker(spec));
            TestNode.get(node.controller.heartbeat(
                    new BrokerHeartbeat(3, registered.brokerEpoch(), registered.offset(), true, false)));
            return null;
        } catch (FreshetException e) {
            return e.getMessage();
        }
    }
}
