// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import java.util.List;

/**
 * The part of a {@link CostReport} about traffic between zones. Bytes are those of the measured period, and amounts are per month.
 *
 * @param isRouting whether {@code zone.routing} is in effect on any broker
 * @param crossed record bytes between different known zones
 * @param unknown record bytes of clients without a zone, priced as if all of them crossed; not in the report's total
 * @param avoided record bytes that zone routing kept off the network between zones
 * @param storeCost the object store requests and transfer that replace {@code avoided}
 * @param saved the price of {@code avoided} minus {@code storeCost}; negative if zone routing costs more than it saves
 * @param unattributed the part of the report's total that belongs to no topic: traffic between brokers, and the requests of zone routing
 * @param paths the largest first
 * @param clientsWithoutZone the largest of those that were active in the last hour, with their bytes since brokers began to track them
 */
public record ZoneReport(
        boolean isRouting,
        Traffic crossed,
        Traffic unknown,
        Traffic avoided,
        double storeCost,
        double saved,
        double unattributed,
        List<PathCost> paths,
        List<Client> clientsWithoutZone) {
    /** Record bytes and their price between zones. */
    public record Traffic(long bytes, double perMonth) {
        static final Traffic NONE = new Traffic(0, 0);

        Traffic plus(Traffic other) {
            return new Traffic(bytes + other.bytes, perMonth + other.perMonth);
        }
    }

    /** One series of {@code freshet_zone_bytes_total}, over all brokers. */
    public record PathCost(String kind, String from, String to, long bytes, double perMonth) {}
}
