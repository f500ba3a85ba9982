// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster costs a month if it goes on as it was measured. Plain values: this is the JSON of {@code /api/cost} too.
 *
 * @param currency of all amounts
 * @param pricesAsOf whose prices, and of when
 * @param measuredSeconds for how long the broker that was measured shortest had counted; of less than an hour little can be said
 * @param writes requests to the store in that time, by all brokers, that are billed as writes
 * @param reads those that are billed as reads
 * @param free those that are not billed
 * @param total all that follows together
 * @param floor what brokers cost however little is written: an s3 WAL lane writes what has come when it is old enough
 * @param upkeep requests that belong to no topic: of brokers without any traffic
 * @param topics the dearest first
 * @param savings of the whole cluster, the greatest first
 * @param silentBrokers did not answer and are missing in all amounts
 * @param zones null if no broker has a rack
 * @param walStores by lane; null from older brokers
 * @param express from the settings of the broker that reports; null from older brokers
 */
public record CostReport(
        String currency,
        String pricesAsOf,
        long measuredSeconds,
        long writes,
        long reads,
        long free,
        double total,
        double floor,
        double upkeep,
        List<TopicCost> topics,
        List<Saving> savings,
        List<Integer> silentBrokers,
        @Nullable ZoneReport zones,
        @Nullable List<WalStoreCost> walStores,
        @Nullable ExpressEstimate express) {
    /** The same without the rows of other topics; the sums stay those of the cluster. */
    CostReport showing(Predicate<String> isShown) {
        List<TopicCost> shown =
                topics.stream().filter(row -> isShown.test(row.topic())).toList();
        return new CostReport(
                currency,
                pricesAsOf,
                measuredSeconds,
                writes,
                reads,
                free,
                total,
                floor,
                upkeep,
                shown,
                savings,
                silentBrokers,
                zones,
                walStores,
                express);
    }

    /**
     * The stores of one WAL lane, other than the cluster's object store.
     *
     * @param requests by all brokers in the measured period
     * @param perMonth already included in the floor, the topics, upkeep and zone routing
     */
    public record WalStoreCost(String lane, StoreRequests requests, double perMonth) {
        WalStoreCost plus(WalStoreCost other) {
            return new WalStoreCost(lane, requests.plus(other.requests), perMonth + other.perMonth);
        }
    }

    /**
     * One topic a month.
     *
     * @param storage its bytes in the store
     * @param requests its share of requests that write, and of what is sent to the store
     * @param oldReads its share of requests that read back what had left memory
     * @param betweenZones exchanged with producers and consumers in other zones
     * @param unknownZones what clients without a zone would add if all of them were in other zones; not in {@code total}
     */
    public record TopicCost(
            String topic,
            double total,
            double storage,
            double requests,
            double oldReads,
            double betweenZones,
            double unknownZones,
            List<Saving> savings) {}

    /**
     * What a change would save.
     *
     * @param perMonth in the report's currency
     * @param change what to set, as it is written in a configuration
     * @param effect what else changes with it
     */
    public record Saving(double perMonth, String change, String effect) {}
}
