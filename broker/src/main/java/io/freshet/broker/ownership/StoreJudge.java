// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import io.freshet.common.stream.StoreMark;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a cluster may use an object store, from what the store says of itself and what the quorum knows. Nothing may be
 * written into a store before it said {@link Verdict#mayWrite}.
 */
public final class StoreJudge {
    private StoreJudge() {}

    /** What a start does next. */
    public enum Verdict {
        /** The store names this cluster, and holds what it must. */
        OURS,
        /** The store names nobody, and nothing speaks against this cluster: it claims the store. */
        UNCLAIMED,
        /** The store names the cluster whose heir this one was made to be: it takes the store over. */
        INHERITED,
        /** The store names another cluster. */
        ANOTHERS,
        /** Objects that the quorum counts on are missing: the store is empty, another one, or an older copy. */
        BEHIND,
        /** The store names nobody, but holds objects that this cluster did not write. */
        STRANGERS,
        /** The store has this cluster's ID, but holds objects from before this cluster's first broker registered. */
        PREDECESSORS,
        /** The store names nobody and holds nothing that would prove it, but the brokers have another one. */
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
    public record StoreSays(
            Optional<String> owner, Optional<StoreMark> mark, List<Long> missingObjects, boolean hasStrangers) {
        public StoreSays {
            missingObjects = List.copyOf(missingObjects);
        }
    }

    public static Verdict judge(Claimant cluster, StoreSays store) {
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
