// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.recovery.NodeStorage;
import io.freshet.server.damage.RepairRoutes;
import java.util.List;
import java.util.Map;

/** What a repair needs from a running cluster. Each call blocks. */
public interface RepairedCluster extends NodeStorage {
    /** The objects that brokers have found to be damaged. */
    List<Long> damagedObjects();

    /** Has a broker verify these objects soon, so that its status and later repairs include the damaged ones. */
    void suspect(List<Long> objectIds);

    /** {@code topic-partition} by stream ID, for the topics that the user can describe. */
    Map<Long, String> partitionNames();

    /** Has the cluster verify and repair the objects whose contents its metadata has too. */
    RepairRoutes.Audit auditMetadata();

    long reserveObjectId();

    RepairRoutes.Outcome commit(RepairRoutes.Repaired repaired);
}
