// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * A node's state tables come from a log that diverged from the cluster's at some offset, as if everything except this directory had been
 * restored from a backup.
 */
final class OtherTables implements Mistake {
    private static final int FURTHER_EPOCHS = 1_000;
    private static final int MAX_AHEAD = 300;

    private final ManifestStore tables;
    private final ClusterState state;
    private final SimRandom random;
    private boolean isApart;

    /** @param tables empty */
    OtherTables(ManifestStore tables, SimRandom random) {
        this.tables = tables;
        this.state = new ClusterState(tables);
        this.random = random;
    }

    /** Receives every committed batch, from the start of the log. */
    void follow(Batch<ApiMessageAndVersion> batch) {
        if (!isApart) {
            state.apply(List.of(batch).iterator());
        }
    }

    @Override
    public void prepare() {
        isApart = true;
    }

    @Override
    public void inject(SimNode node) {
        int epoch = state.image().provenance().lastContainedEpoch() + FURTHER_EPOCHS;
        PendingReassignment change = new PendingReassignment(new Uuid(1, 1), 0, 0);
        state.apply(List.of(Batch.data(
                        state.appliedOffset() + 1 + random.below(MAX_AHEAD),
                        epoch,
                        0,
                        0,
                        List.of(new PendingReassignmentRecord(change).versioned())))
                .iterator());
        node.restoreTables(tables);
    }

    /** The tables never make startup fail, because the node rebuilds them from its log. */
    @Override
    public void repair(SimNode node) {}
}
