// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.ownership.NewestObjects;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.broker.ownership.StoreOwnershipCheck;
import io.freshet.broker.ownership.StoreOwnershipCheck.Claimant;
import io.freshet.broker.ownership.StoreOwnershipCheck.StoreState;
import io.freshet.broker.ownership.StoreOwnershipCheck.Verdict;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MemberState;
import io.freshet.tests.sim.SimStore;
import java.util.List;
import java.util.Optional;

/** How a cluster that starts asks {@link StoreOwnershipCheck} whether a store is its own, before anything is written there. */
record StoreStart(WholeCluster cluster, SimStore store) {
    private static final int LOOKED_UP = 3;

    /**
     * A broker of the simulated cluster starts. Returns which store it uses.
     *
     * @throws FreshetException INVALID if the store does not fit what the quorum knows
     */
    StoreMark admit(String clusterId, Settings settings) {
        List<LiveObject> newest = newest();
        List<Long> missing = missing(newest);
        Claimant claimant = new Claimant(
                clusterId,
                settings.rememberedOwner(),
                newest.size(),
                MemberState.store(cluster.manifests().members()));
        StoreMark mark = claim(claimant, missing);
        settings.rememberOwner(clusterId);
        return mark;
    }

    private List<LiveObject> newest() {
        return NewestObjects.find(cluster.manifests()::objects, 0, LOOKED_UP);
    }

    private List<Long> missing(List<LiveObject> objects) {
        return objects.stream()
                .map(LiveObject::objectId)
                .filter(id -> store.get(ObjectKeys.dataKey(id)) == null)
                .toList();
    }

    /** Whether the objects show that the store is behind. WAL slots that are newer than all objects do not show it. */
    boolean isKnownToBeBehind() {
        return !missing(newest()).isEmpty();
    }

    /** A store that records no owner may be claimed. */
    StoreMark claim(Claimant claimant, List<Long> missing) {
        Optional<StoreOwner> reported = Optional.ofNullable(store.get(StoreOwner.KEY))
                .map(object -> StoreOwner.decode(object.bytes(), StoreOwner.KEY));
        Optional<String> owner = reported.map(StoreOwner::clusterId);
        Verdict verdict = StoreOwnershipCheck.evaluate(
                claimant, new StoreState(owner, reported.map(StoreOwner::mark), missing, false));
        if (!verdict.mayWrite()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The store is " + verdict + " for " + claimant + ": its owner is " + owner + ", missing are "
                            + missing);
        }
        if (reported.isPresent()) {
            return reported.get().mark();
        }
        StoreMark mark = claimant.store()
                .orElseGet(() -> new StoreMark(cluster.storage().random.nextUuid(), 0));
        store.put(StoreOwner.KEY, new StoreOwner(claimant.clusterId(), 0, mark).encode(), "owner");
        return mark;
    }
}
