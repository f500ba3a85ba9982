// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.ownership.StoreOwnershipCheck.Claimant;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;
import java.util.Optional;

/** Another cluster is started on the store of this one. It counts its objects from one, as each does, so that they replace others. */
record SecondCluster(WholeCluster cluster) implements Mistake {
    private static final String CLUSTER_ID = "YW5vdGhlci1jbHVzdGVyLg";

    @Override
    public void inject(SimNode node) {
        World world = cluster.storage();
        if (world.sabotage.checksStores()) {
            try {
                new StoreStart(cluster, world.store)
                        .claim(new Claimant(CLUSTER_ID, Optional.empty(), 0, Optional.empty()), List.of());
            } catch (FreshetException e) {
                world.counts.add("second cluster is refused");
                return;
            }
        }
        cluster.manifests().objects(0, 1).forEach(object -> {
            byte[] bytes = new byte[(int) object.sizeBytes()];
            world.store.put(ObjectKeys.dataKey(object.objectId()), bytes, "another cluster");
        });
    }

    @Override
    public boolean matters(SimNode node) {
        return !cluster.manifests().objects(0, 1).isEmpty();
    }

    @Override
    public void repair(SimNode node) {}
}
