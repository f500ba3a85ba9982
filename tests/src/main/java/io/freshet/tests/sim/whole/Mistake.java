// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.quorum.SimNode;

/** Something that an operator does to what a broker keeps, while its process is down, and should not have done. */
interface Mistake {
    /** Called some time before the mistake, while the state is intact. A mistake that restores stale data takes its copy here. */
    default void prepare() {}

    /** Whether the node must be started once more before, since a copy of the same start is not known for one at once. */
    default boolean needsRestart(SimNode node) {
        return false;
    }

    /** Whether it would do harm at this moment; the node runs. */
    default boolean matters(SimNode node) {
        return true;
    }

    /** Does it; the node is down, and starts soon after. */
    void inject(SimNode node);

    /**
     * Continues with the remaining data and discards what is missing, with explicit confirmation. The node is down. Returns false if that
     * is impossible, in which case the mistake is repaired.
     */
    default boolean discard(SimNode node) {
        return false;
    }

    /** Restores the discarded data to its original location. The node is down. */
    default void bringBack(SimNode node) {}

    /** Puts back what was right; the node is down. */
    void repair(SimNode node);
}
