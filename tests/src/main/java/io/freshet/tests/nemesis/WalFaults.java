// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/** The faults of a WAL with three stores. */
interface WalFaults {
    Disruption draw(Disruption.Kind kind, int node, Random random) throws IOException;

    /** The faults with which a run of {@code kinds} begins, one at a time. */
    List<Disruption.Kind> firstKinds(List<Disruption.Kind> kinds);

    Redundancy redundancy();
}
