// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimStore;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.SimNode;

/** The settings of one broker name another place for the store than the cluster's. */
final class WrongStore implements Mistake {
    private final WholeCluster cluster;
    private SimStore wrong;
    private final boolean isCopy;

    WrongStore(WholeCluster cluster, boolean isCopy) {
        this.cluster = cluster;
        this.isCopy = isCopy;
        this.wrong = new SimStore(cluster.storage().time);
    }

    @Override
    public void prepare() {
        World world = cluster.storage();
        if (isCopy) {
            wrong = world.store.copy();
        }
    }

    @Override
    public boolean matters(SimNode node) {
        return !isCopy || new StoreStart(cluster, wrong).isKnownToBeBehind();
    }

    @Override
    public void inject(SimNode node) {
        cluster.settings(node.id()).store(wrong);
    }

    @Override
    public void repair(SimNode node) {
        cluster.settings(node.id()).store(cluster.storage().store);
    }
}
