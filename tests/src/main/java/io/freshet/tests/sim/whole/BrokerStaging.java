// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.objectstore.ObjectStore;
import io.freshet.server.quorum.QuorumStaging;
import io.freshet.storage.staging.BacklogUpload;
import io.freshet.storage.staging.CopyWatch;
import io.freshet.storage.staging.StagingParts;
import io.freshet.storage.staging.StagingStore;
import io.freshet.storage.staging.StagingUploads;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.SimStaging;
import io.freshet.tests.sim.quorum.NodeRun;

/** The real staging of one registration, wired as in the shipped broker. */
record BrokerStaging(StagingStore store, StagingUploads target, BacklogUpload backlog, CopyWatch copies) {
    static BrokerStaging open(WholeCluster cluster, StagingNodes nodes, NodeRun run, ObjectStore bucket) {
        SimProcess process = run.process();
        StagingParts parts = new StagingParts(
                run.id(),
                bucket,
                new QuorumStaging(run.quorum()),
                new StagingLinks(cluster, nodes, run),
                process,
                process,
                process.thread("staging"));
        BacklogUpload backlog = new BacklogUpload(parts);
        return new BrokerStaging(
                new StagingStore(parts), new StagingUploads(parts, backlog), backlog, new CopyWatch(parts, backlog));
    }

    SimStaging.Uploads uploads() {
        return new SimStaging.Uploads(store, target);
    }

    void close() {
        target.close();
        copies.close();
        backlog.close();
    }
}
