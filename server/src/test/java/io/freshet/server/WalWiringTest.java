// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class WalWiringTest {
    private static final List<Map<String, String>> WITH_WAL_STORES = List.of(
            Map.of("wal.s3.uri", "file:///a"),
            Map.of("wal.lanes", "block,express", "wal.express.uris", "file:///a,file:///b,file:///c"));

    @Test
    void walStoresBelowTheirLevelAreRejectedWithTheWayToStart() {
        for (Map<String, String> settings : WITH_WAL_STORES) {
            assertThatThrownBy(() -> WalWiring.requireVersion(wal(settings), image(FreshetVersion.WAL_STORES - 1)))
                    .isInstanceOf(FreshetException.class)
                    .hasMessageContainingAll("requires freshet.version 4", "start this broker without");
        }
    }

    @Test
    void otherCombinationsAreAccepted() {
        assertThatCode(() -> {
                    WalWiring.requireVersion(wal(Map.of()), image(FreshetVersion.WAL_STORES - 1));
                    WITH_WAL_STORES.forEach(
                            settings -> WalWiring.requireVersion(wal(settings), image(FreshetVersion.WAL_STORES)));
                })
                .doesNotThrowAnyException();
    }

    private static WalSettings wal(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of(
                "node.id", "1",
                "process.roles", "broker,controller",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.bootstrap.servers", "localhost:9093",
                "listeners", "PLAINTEXT://localhost:0,CONTROLLER://localhost:9093",
                "log.dirs", "unused"));
        all.putAll(settings);
        return ServerConfig.of(all).wal();
    }

    private static MetadataImage image(int level) {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(
                new FeatureLevelRecord().setName(FreshetVersion.FEATURE_NAME).setFeatureLevel((short) level));
        delta.replay(new RegisterBrokerRecord().setBrokerId(1));
        return delta.apply(new MetadataProvenance(1, 1, 0, true));
    }
}
