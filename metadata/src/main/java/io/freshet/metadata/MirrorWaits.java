// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.state.ClusterState;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The waits of one node for the metadata mirror. Thread-safe. */
final class MirrorWaits {
    private final ClusterController direct;
    private final ClusterState state;
    private final BooleanSupplier isActiveController;
    private final MirrorBarrier barrier;
    private final BriefWaits brief;
    private volatile boolean usesReplicatedWal;

    MirrorWaits(ClusterController direct, ClusterState state, BooleanSupplier isActiveController, Scheduler scheduler) {
        this.direct = direct;
        this.state = state;
        this.isActiveController = isActiveController;
        this.barrier = new MirrorBarrier(direct, scheduler);
        this.brief = new BriefWaits(scheduler);
    }

    /** A controller whose commands wait for the mirror. */
    ClusterController commands() {
        return new MirroredCommands(direct, state.manifests(), this::mirrored, brief, () -> usesReplicatedWal);
    }

    /** Below the feature level, the leader may be of a version that does not know the command, unless it is this node. */
    CompletableFuture<Void> mirrored() {
        return FreshetVersion.of(state.image()) >= FreshetVersion.QUORUM_MIRROR || isActiveController.getAsBoolean()
                ? barrier.await(state.appliedOffset() + 1)
                : CompletableFuture.completedFuture(null);
    }

    CompletableFuture<Void> mirroredBriefly() {
        return brief.limit(mirrored());
    }

    void useReplicatedWal() {
        usesReplicatedWal = true;
    }

    void close() {
        barrier.close();
    }
}
