// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;

/** The WAL lanes in a broker's settings are others than at its last start, or in another order. That is allowed, and loses nothing. */
final class OtherLanes implements Mistake {
    private static final List<List<String>> LANES =
            List.of(List.of("s3"), List.of("block"), List.of("block", "s3"), List.of("s3", "block"));

    private final WholeCluster cluster;
    private final SimRandom random;

    OtherLanes(WholeCluster cluster, SimRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    @Override
    public boolean matters(SimNode node) {
        return cluster.hasUncommitted(node);
    }

    @Override
    public void inject(SimNode node) {
        Settings settings = cluster.settings(node.id());
        List<List<String>> others =
                LANES.stream().filter(lanes -> !lanes.equals(settings.lanes())).toList();
        settings.lanes(others.get(random.below(others.size())));
    }

    @Override
    public void repair(SimNode node) {
        cluster.settings(node.id()).lanes(cluster.storage().lanes);
    }
}
