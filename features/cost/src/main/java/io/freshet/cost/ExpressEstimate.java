// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static io.freshet.common.stream.WalPlacement.EXPRESS_STORES;
import static io.freshet.cost.Costs.GB;

import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.slot.S3WalConfig;
import org.jspecify.annotations.Nullable;

/**
 * What the express WAL costs on one broker under steady load. It is calculated from prices and settings, whether or not the lane runs.
 *
 * @param slotsPerSecond while slots are not full
 * @param floor a month, however low the throughput: the requests for slots and for the stores' marks, and {@code uploads}
 * @param uploads a month, for the uploads that the number of slots triggers before their interval has passed
 * @param perGb for the three copies of a produced GB
 * @param replicationPerGb for Kafka's two copies of it in other zones
 * @param breakEvenMibPerSecond the throughput above which the lane is cheaper than those copies; null if there is none
 * @param assumesFreeTransfer whether transfer to stores in other zones has no price
 * @param ceiling the floor and the slots that waiting clients can add; 0 from older brokers
 */
public record ExpressEstimate(
        double slotsPerSecond,
        double floor,
        double uploads,
        double perGb,
        double replicationPerGb,
        @Nullable Double breakEvenMibPerSecond,
        boolean assumesFreeTransfer,
        double ceiling) {
    private static final double MONTH_SECONDS = Costs.MONTH_MS / 1000;
    private static final int KAFKA_FOLLOWERS = 2;
    private static final int MARK_READS_PER_SECOND = EXPRESS_STORES;

    static ExpressEstimate of(CostPrices prices, S3WalConfig.Batching batching, long uploadIntervalMs) {
        StorePrices express = prices.express();
        double slotsPerSecond = Math.max(batching.putsPerSecond(), 1000.0 / batching.maxAgeMs());
        double extraUploadsPerSecond =
                Math.max(0, Math.min(1, slotsPerSecond / S3Wal.SLOTS_BEFORE_UPLOAD) - 1000.0 / uploadIntervalMs);
        double uploads = prices.regional().writes(MONTH_SECONDS * extraUploadsPerSecond);
        double floor = express.writes(MONTH_SECONDS * slotsPerSecond * EXPRESS_STORES)
                + express.reads(MONTH_SECONDS * MARK_READS_PER_SECOND)
                + uploads;
        double perGb = EXPRESS_STORES * express.averageWrittenGb();
        double replicationPerGb = KAFKA_FOLLOWERS * prices.betweenZonesGb();
        double bytesPerSecond = floor / (replicationPerGb - perGb) * GB / MONTH_SECONDS;
        // Once slots are full, requests grow with the throughput, so a lane that is not cheaper by then never is.
        boolean breaksEven = replicationPerGb > perGb && bytesPerSecond <= slotsPerSecond * batching.maxBytes();
        return new ExpressEstimate(
                slotsPerSecond,
                floor,
                uploads,
                perGb,
                replicationPerGb,
                breaksEven ? bytesPerSecond / (1 << 20) : null,
                express.otherZoneGb() == 0,
                floor
                        + express.writes(MONTH_SECONDS
                                * (batching.maxPutsPerSecond(slotsPerSecond) - slotsPerSecond)
                                * EXPRESS_STORES));
    }
}
