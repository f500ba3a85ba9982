// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.metadata.control.ActiveController;
import io.freshet.metadata.control.StreamRemovals;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestCoverage;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** The gauges of the metadata that a node holds. */
final class NodeGauges {
    private NodeGauges() {}

    static void register(MeterRegistry registry, ClusterState state, ManifestStore store, ActiveController local) {
        Gauge.builder("freshet.metadata.applied.offset", state, ClusterState::appliedOffset)
                .register(registry);
        Gauge.builder("freshet.metadata.store.memory.bytes", store, ManifestStore::memoryBytes)
                .register(registry);
        ManifestCoverage coverage = store.coverage();
        if (coverage != null) {
            Gauge.builder("freshet.metadata.manifests.kept", coverage, ManifestCoverage::keptCount)
                    .register(registry);
        } else {
            Gauge.builder(
                            "freshet.compaction.objects",
                            store,
                            whole -> whole.objectTotals().count())
                    .register(registry);
            Gauge.builder(
                            "freshet.compaction.objects.bytes",
                            store,
                            whole -> whole.objectTotals().sizeBytes())
                    .register(registry);
            Gauge.builder("freshet.metadata.segments", store, ManifestStore::segmentCount)
                    .register(registry);
            Gauge.builder("freshet.metadata.deletion.segments", local.removals(), StreamRemovals::pendingSegments)
                    .register(registry);
        }
        Gauge.builder("freshet.metadata.partitions", state, NodeGauges::partitionCount)
                .register(registry);
    }

    private static double partitionCount(ClusterState state) {
        return state.image().topics().topicsById().values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }
}
