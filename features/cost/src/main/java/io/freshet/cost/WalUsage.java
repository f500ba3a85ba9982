// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import java.util.List;

/**
 * One broker's use of the stores of a WAL lane that does not write to the cluster's object store. Brokers exchange it as JSON.
 *
 * @param isSingleZone whether the stores have the express prices
 * @param agedWrites the write requests for slots that would not have been needed if every slot had been full
 * @param slotAgeMs the maximum age at which the lane writes a slot that is not full
 * @param topics those that use the lane now
 * @param otherZoneBytes the copies that a replicated WAL sent to other zones
 */
public record WalUsage(
        String lane,
        boolean isSingleZone,
        StoreRequests requests,
        long agedWrites,
        int slotAgeMs,
        List<String> topics,
        long otherZoneBytes) {}
