// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.s3.S3Wal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The replicated WAL sends no billed requests. It costs the transfer of its copies to other zones, and more frequent uploads. */
final class ReplicatedWalCost {
    /** Distinguishes it in the report from the express WAL, whose lane it shares. */
    static final String NAME = "replicated";

    private ReplicatedWalCost() {}

    /** The copies that cross zones if the replicas are in three zones, one of which is the owner's. */
    static int remoteCopies(boolean sendsThreeCopies) {
        return (sendsThreeCopies ? WalPlacement.EXPRESS_STORES : WalPlacement.EXPRESS_QUORUM) - 1;
    }

    /** The price with replicas in three zones. */
    static WalOption option(CostPrices prices, boolean isCurrent, boolean sendsThreeCopies, long uploadIntervalMs) {
        double extraUploads =
                Math.max(0, Costs.MONTH_MS / S3Wal.REPLICATED_UPLOAD_AGE_MS - Costs.MONTH_MS / uploadIntervalMs);
        return new WalOption(
                NAME,
                "wal.lane=replicated",
                isCurrent,
                0,
                "disk write on two nodes",
                prices.regional().writes(extraUploads),
                remoteCopies(sendsThreeCopies) * prices.betweenZonesGb(),
                prices.regional().writes(extraUploads));
    }

    /** The counts include third copies, whatever caused them. Replicas in the owner's zone receive every slot. */
    static WalUsage use(LaneMeter.Counts counts, int replicasInZone, List<String> topics) {
        double copies = counts.slots() == 0 ? 0 : (double) counts.puts() / counts.slots();
        double remote = replicasInZone == WalPlacement.EXPRESS_STORES ? 0 : Math.max(0, copies - replicasInZone);
        return new WalUsage(NAME, false, StoreRequests.NONE, 0, 0, topics, Math.round(remote * counts.slotBytes()));
    }

    /**
     * How many replicas of a broker's WAL are in its zone. Dedicated controllers register no rack, so they are assumed to be in different
     * zones, including the broker's, if the brokers are in more than one.
     */
    static int replicasInZone(int brokerId, WalPlacement placement, ReplicaNodes cluster) {
        String zone = cluster.writers().getOrDefault(brokerId, "");
        List<Optional<String>> racks = cluster.nodes().stream()
                .filter(node -> placement.stores().stream().anyMatch(store -> store.nodeId() == node.id()))
                .map(node -> Optional.ofNullable(node.rack()))
                .toList();
        int known = Collections.frequency(racks, Optional.of(zone));
        int unknown = Collections.frequency(racks, Optional.empty());
        if (zone.isEmpty()) {
            return WalPlacement.EXPRESS_STORES;
        }
        boolean isOneZone = cluster.writers().values().stream().allMatch(zone::equals);
        return isOneZone ? known + unknown : Math.max(known, Math.min(unknown, 1));
    }
}
