// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.record.LaneChangedRecord;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic gains failover when its leader reports an offset at or after its change of lane, so that offset must be reachable. */
class RestoredLaneChangeTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final List<ApiMessageAndVersion> records = List.of(new LaneChangedRecord(TOPIC).versioned());

    @Test
    void hasTheLastOffsetOfTheMirror(@TempDir Path directory) {
        try (ManifestStore store = ManifestStore.open(directory, "cluster")) {
            ClusterState state = new ClusterState(store);
            state.replay(records::forEach, new MetadataProvenance(99, 1, 0, true));
            assertThat(state.manifests().laneChangeOffset(TOPIC)).isEqualTo(99);
        }
    }

    @Test
    void hasTheLastOffsetOfTheRestoredSnapshot(@TempDir Path directory) {
        try (ManifestStore store = ManifestStore.open(directory, "cluster")) {
            ClusterState state = new ClusterState(store);
            state.load(List.of(Batch.data(0, 1, 0, 100, records)).iterator(), new OffsetAndEpoch(100, 1), 0);
            assertThat(state.manifests().laneChangeOffset(TOPIC)).isEqualTo(99);
        }
    }
}
