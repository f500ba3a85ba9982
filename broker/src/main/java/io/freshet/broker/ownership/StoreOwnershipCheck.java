// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import io.freshet.common.stream.StoreMark;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a cluster may use an object store, based on the store's recorded owner and the quorum's state. Nothing may be written to
 * a store until a verdict allows it ({@link Verdict#mayWrite}).
 */
public final class StoreOwnershipCheck {
    private StoreOwnershipCheck() {}

    /** What a start does next. */
    public enum Verdict {
        /** The store names this cluster, and holds what it must. */
        OURS,
        /** The store has no owner and nothing conflicts with this cluster, which claims it. */
        UNCLAIMED,
        /** The store names the cluster whose heir this one was made to be: it takes the store over. */
        INHERITED,
        /** The store names another cluster. */
        ANOTHERS,
        /** Objects that the quorum counts on are missing: the store is empty, another one, or an older copy. */
        BEHIND,
        /** The store has no owner, but contains objects that this cluster did not write. */
        STRANGERS,
        /** The store has this cluster's ID, but holds objects from before this cluster's first broker registered. */
        PREDECESSORS,
        /** The store has no owner and no content that proves ownership, but the brokers use a different store. */
        EMPTIED,
        /** The store names this cluster, but the brokers have another one. */
        SECOND;

        public boolean mayWrite() {
            return this == OURS || this == UNCLAIMED || this == INHERITED;
        }
    }

    /**
     * @param clusterId the cluster that wants to use the store
     * @param rememberedOwner whose the store was when this directory saw it last, or whose store it was made for
     * @param liveObjects how many of the newest objects that manifests name were looked up in the store
     * @param store the store that the brokers have, if the quorum knows it
     */
    public record Claimant(
            String clusterId, Optional<String> rememberedOwner, int liveObjects, Optional<StoreMark> store) {}

    /**
     * @param owner the cluster that the store names, by {@code meta/owner} or else by its metadata mirror
     * @param mark which store it is; empty if it has no {@code meta/owner}
     * @param missingObjects which of the objects that were looked up it lacks
     * @param hasStrangers whether it holds objects that cannot be the claimant's; asked only if there is no live object
     */
    public record StoreState(
            Optional<String> owner, Optional<StoreMark> mark, List<Long> missingObjects, boolean hasStrangers) {
        public StoreState {
            missingObjects = List.copyOf(missingObjects);
        }
    }

    public static Verdict evaluate(Claimant cluster, StoreState store) {
        boolean isOurs = store.owner().equals(Optional.of(cluster.clusterId()));
        if (store.owner().isPresent() && !isOurs && !store.owner().equals(cluster.rememberedOwner())) {
            return Verdict.ANOTHERS;
        }
        if (!store.missingObjects().isEmpty()) {
            return Verdict.BEHIND;
        }
        if (isOurs) {
            if (store.hasStrangers()) {
                return Verdict.PREDECESSORS;
            }
            boolean isSecond = cluster.store().isPresent()
                    && store.mark().isPresent()
                    && !store.mark().get().mayFollow(cluster.store().get());
            return isSecond ? Verdict.SECOND : Verdict.OURS;
        }
        if (store.owner().isPresent()) {
            return Verdict.INHERITED;
        }
        if (cluster.liveObjects() > 0) {
            return Verdict.UNCLAIMED; // the objects are the proof
        }
        if (store.hasStrangers()) {
            return Verdict.STRANGERS;
        }
        return cluster.store().isPresent() ? Verdict.EMPTIED : Verdict.UNCLAIMED;
    }
}
