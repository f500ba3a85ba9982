// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import java.util.List;

/** The nodes that keep copies of checkpoints, as one broker reaches them. Thread-safe; never blocks. */
public interface CheckpointNodes {
    /** Identifies the cluster and its object store, because a disk can outlive both. */
    long origin();

    /** The nodes that receive the checkpoints of this broker. */
    List<Integer> holders();

    /** The nodes that may have received those of any broker. */
    List<Integer> all();

    /** @throws io.freshet.common.FreshetException if the node's address is unknown */
    CheckpointHolder of(int nodeId);
}
