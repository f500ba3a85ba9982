// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.config.WalKeys;
import io.freshet.wal.slot.S3WalConfig.Batching;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * One choice of produce latency, and its price on one broker under a steady load. It is calculated from prices and settings.
 *
 * @param setting what selects it, as it is written in a configuration
 * @param isCurrent whether topics on the broker's default WAL have it
 * @param lingerMs the average time that a record waits for its batch to close
 * @param write what the record then waits for
 * @param floor a month, for the requests while slots are not full
 * @param perGb for the transfer of a produced GB to the WAL's stores
 * @param ceiling what the floor can rise to while clients wait beside other traffic; 0 from older brokers
 */
public record WalOption(
        String lane,
        String setting,
        boolean isCurrent,
        double lingerMs,
        String write,
        double floor,
        double perGb,
        double ceiling) {
    private static final List<Integer> S3_AGES_MS = List.of(25, 50, 100, 250, 500);

    /** The S3 WAL from slow to fast, including its configured latency, and then the other WALs. */
    static List<WalOption> all(
            CostPrices prices, String defaultLane, LaneMeter s3, ExpressEstimate express, WalOption replicated) {
        TreeSet<Integer> ages = new TreeSet<>(S3_AGES_MS);
        ages.add(s3.batching().maxAgeMs());
        List<WalOption> options = new ArrayList<>();
        for (int ageMs : ages.tailSet(s3.batching().minAgeMs(), true).descendingSet()) {
            options.add(ofS3(prices, defaultLane, s3, ageMs));
        }
        options.add(new WalOption(
                WalKeys.EXPRESS,
                WalKeys.WAL_LANE + "=" + WalKeys.EXPRESS + (replicated.isCurrent ? " with wal.express.uris" : ""),
                defaultLane.equals(WalKeys.EXPRESS) && !replicated.isCurrent,
                500 / express.slotsPerSecond(),
                "express PUT",
                express.floor(),
                express.perGb(),
                express.ceiling()));
        options.add(replicated);
        options.add(new WalOption(
                WalKeys.BLOCK,
                WalKeys.WAL_LANE + "=" + WalKeys.BLOCK,
                defaultLane.equals(WalKeys.BLOCK),
                0,
                "disk write",
                0,
                0,
                0));
        return List.copyOf(options);
    }

    private static WalOption ofS3(CostPrices prices, String defaultLane, LaneMeter s3, int ageMs) {
        Batching batching = s3.batching();
        StorePrices store = prices.ofWal(s3.isSingleZone());
        // A strict budget is a configured one, which does not follow the age.
        double slotsPerSecond = Math.max(1000.0 / ageMs, batching.isBudgetStrict() ? batching.putsPerSecond() : 0);
        return new WalOption(
                WalKeys.S3,
                WalKeys.WAL_S3_BATCH_AGE_MAX_MS + "=" + ageMs,
                defaultLane.equals(WalKeys.S3) && ageMs == batching.maxAgeMs(),
                500 / slotsPerSecond,
                s3.isSingleZone() ? "express PUT" : "PUT",
                store.writes(slotsPerSecond * Costs.MONTH_MS / 1000),
                store.averageWrittenGb(),
                store.writes(batching.maxPutsPerSecond(slotsPerSecond) * Costs.MONTH_MS / 1000));
    }
}
