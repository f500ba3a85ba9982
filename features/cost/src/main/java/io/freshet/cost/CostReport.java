// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.undo.UndoReport;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's monthly cost, extrapolated from measured usage. It holds plain values because it is also the JSON of {@code /api/cost}.
 *
 * @param currency the currency of all amounts
 * @param pricesAsOf the source and date of the prices
 * @param measuredSeconds the shortest measurement period of any broker; estimates from less than an hour are unreliable
 * @param writes store requests of all brokers in that period that are billed as writes
 * @param reads requests that are billed as reads
 * @param free requests that are not billed
 * @param total the sum of the following amounts
 * @param floor the cost of brokers at minimal traffic, because an S3 WAL writes pending records once they reach a maximum age
 * @param upkeep the cost of requests that belong to no topic, from brokers without traffic
 * @param topics most expensive first
 * @param savings cluster-wide savings, largest first
 * @param silentBrokers the brokers that did not respond and are excluded from all amounts
 * @param zones null if no broker has a rack
 * @param walStores by lane; null from older brokers
 * @param express based on the settings of the reporting broker; null from older brokers
 * @param walOptions based on the same settings; null from older brokers
 * @param undo the deleted data that can be restored; null from older brokers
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
        @Nullable ExpressEstimate express,
        @Nullable List<WalOption> walOptions,
        @Nullable UndoCost undo) {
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
                express,
                walOptions,
                undo);
    }

    /**
     * The storage of the deleted data that can be restored. It is part of the total, but of no topic.
     *
     * @param topicBytes the size of deleted topics
     * @param recordBytes the size of the deleted records of existing topics
     */
    public record UndoCost(long topicBytes, long recordBytes, double perMonth) {
        static UndoCost of(UndoReport kept, CostPrices prices) {
            long topicBytes = kept.topicBytes();
            long recordBytes = kept.recordBytes();
            return new UndoCost(
                    topicBytes, recordBytes, (topicBytes + recordBytes) / Costs.GB * prices.storageGbMonth());
        }
    }

    /**
     * The stores of one WAL lane, other than the cluster's object store.
     *
     * @param requests by all brokers in the measured period
     * @param perMonth already included in the floor, the topics, {@code upkeep} and zone routing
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
     * @param betweenZones exchanged with producers and consumers in other zones, and the copies of the replicated WAL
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
