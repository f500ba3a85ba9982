// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.metadata.MetadataNodes;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.WalLanes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockWalReporterTest {
    private static final WalLanes OFFER = WalLanes.of(List.of(WalLanes.S3)).withReplica(true);

    @TempDir
    Path directory;

    private final ManualScheduler scheduler = new ManualScheduler();

    @Test
    void offerOfAReplicaIsRecordedAsSoonAsTheLevelIsRaised() throws Exception {
        MetadataFormat.format(directory, Uuid.randomUuid().toString(), 1, Uuid.randomUuid(), "localhost", 9093);
        start(FreshetVersion.PAGED_INDEXES).close();
        try (QuorumNode node = start(FreshetVersion.BROKER_REPLICAS)) {
            BlockWalReporter reporter = register(node);
            assertThat(lanes(node).hasReplica()).isFalse();

            UpdateFeaturesRequestData request = new UpdateFeaturesRequestData();
            request.featureUpdates()
                    .add(new FeatureUpdateKey()
                            .setFeature(FreshetVersion.FEATURE_NAME)
                            .setMaxVersionLevel(FreshetVersion.BROKER_REPLICAS));
            node.controller().updateFeatures(request).get(30, TimeUnit.SECONDS);

            await().untilAsserted(() -> {
                scheduler.advance(0);
                assertThat(lanes(node)).isEqualTo(OFFER);
            });
            reporter.late(5);
            await().untilAsserted(() -> assertThat(lanes(node)).isEqualTo(OFFER.lateSince(5)));
            reporter.close();
        }
    }

    private BlockWalReporter register(QuorumNode node) throws Exception {
        long brokerEpoch = node.controller()
                .registerBroker(new BrokerSpec(1, Uuid.randomUuid(), List.of(), null, OFFER))
                .get(30, TimeUnit.SECONDS)
                .brokerEpoch();
        ServerConfig config = ServerConfig.of(Map.of(
                "node.id", "1",
                "process.roles", "broker",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.bootstrap.servers", "localhost:9093",
                "log.dirs", directory.toString()));
        return new BlockWalReporter(
                node, new BlockWalReporter.Registration(1, brokerEpoch, OFFER), config.wal(), () -> null, scheduler);
    }

    private static WalLanes lanes(QuorumNode node) {
        return node.manifests().member(1).orElseThrow().lanes();
    }

    private QuorumNode start(short newestLevel) throws Exception {
        MetadataNodeConfig config = new MetadataNodeConfig(
                        directory,
                        1,
                        "localhost",
                        9093,
                        1,
                        (short) 1,
                        MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES,
                        (resource, values) -> {},
                        KafkaConfigSchema.EMPTY,
                        Map.of(),
                        Map.of(),
                        TimeUnit.HOURS.toMillis(1))
                .withVersions(new FreshetVersion.Range(FreshetVersion.SINGLE, newestLevel));
        QuorumNode node = MetadataNodes.start(config, Clock.system(), Randomness.secure(), new SimpleMeterRegistry());
        node.ready().get(30, TimeUnit.SECONDS);
        return node;
    }
}
