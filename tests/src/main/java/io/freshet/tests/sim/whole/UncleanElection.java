// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData;

/** A broker is away with records that only it has, and an operator gives its partitions to others. Then it comes back with its WAL. */
final class UncleanElection implements Mistake {
    private static final long PERIOD_MS = 1_000;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;

    UncleanElection(WholeCluster cluster, SimRandom random) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = random;
    }

    @Override
    public boolean matters(SimNode node) {
        return cluster.hasUncommitted(node);
    }

    @Override
    public void inject(SimNode node) {
        node.setAway(true);
        elect(node, random.between(4_000, 25_000) / PERIOD_MS);
    }

    private void elect(SimNode node, long rounds) {
        if (rounds == 0 || world.swarm.isHealed()) {
            repair(node);
            node.start();
            return;
        }
        world.ledger.mayBeElected();
        List<NodeRun> ready =
                cluster.quorum().runs().stream().filter(NodeRun::isReady).toList();
        if (!ready.isEmpty()) {
            NodeRun requested = ready.get(random.below(ready.size()));
            requested
                    .process()
                    .after(
                            0,
                            "unclean election",
                            () -> requested
                                    .quorum()
                                    .controller()
                                    .electLeaders(new ElectLeadersRequestData()
                                            .setElectionType(ElectionType.UNCLEAN.value)
                                            .setTopicPartitions(null)));
        }
        world.process.after(PERIOD_MS, "unclean election", () -> elect(node, rounds - 1));
    }

    @Override
    public void repair(SimNode node) {
        node.setAway(false);
    }
}
