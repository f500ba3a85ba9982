// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partition;
import io.freshet.protocol.RequestHandler;
import io.freshet.tests.sim.SimProcess;
import io.freshet.zones.read.OwnedLog;
import io.freshet.zones.read.OwnedPartition;

/** Where tests plant bugs in the paths of zone readers and relays. This class plants none. */
class ZoneSabotage {
    static final ZoneSabotage NONE = new ZoneSabotage();

    /** The partition as its owner reports it to zone readers. */
    OwnedLog owned(Partition partition) {
        return new OwnedPartition(partition);
    }

    /** The owner's handler of relayed requests. */
    RequestHandler relayed(RequestHandler ordinary, SimProcess process) {
        return ordinary;
    }
}
