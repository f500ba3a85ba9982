// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.s3.S3Wal;
import java.util.List;

/** The replicated WAL sends no billed requests. It costs the transfer of its copies to other zones, and more frequent uploads. */
final class ReplicatedWalCost {
    /** Distinguishes it in the report from the express WAL, whose lane it shares. */
    private static final String NAME = "replicated";

    private static final int REMOTE_COPIES = WalPlacement.EXPRESS_STORES - 1;

    private ReplicatedWalCost() {}

    /** The price with voters in three zones. */
    static WalOption option(CostPrices prices, boolean isCurrent, long uploadIntervalMs) {
        double extraUploads =
                Math.max(0, Costs.MONTH_MS / S3Wal.REPLICATED_UPLOAD_AGE_MS - Costs.MONTH_MS / uploadIntervalMs);
        return new WalOption(
                NAME,
                "wal.lane=replicated",
                isCurrent,
                0,
                "disk write on two voters",
                prices.regional().writes(extraUploads),
                REMOTE_COPIES * prices.betweenZonesGb(),
                prices.regional().writes(extraUploads));
    }

    /** Controllers register no rack, so the voters are assumed to be in three zones if the brokers are in more than one. */
    static WalUsage use(long slotBytes, long brokerRacks, List<String> topics) {
        return new WalUsage(
                NAME, false, StoreRequests.NONE, 0, 0, topics, brokerRacks > 1 ? REMOTE_COPIES * slotBytes : 0);
    }
}
